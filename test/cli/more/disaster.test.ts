// The field `disaster` before any node starts: which drills a file declares, and what is refused.
import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { writeExample } from '../../../src/operations/init/example/write-example.ts';
import { drillResult, ledgerText, night, writeBelow } from '../../support/history/ledger.ts';
import { MAIN } from '../../support/program.ts';

async function exampleWith(
  lines: string,
  change: (text: string) => string = (text) => text,
  files: Record<string, string> = {},
) {
  const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-disaster-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await writeExample(cwd);
  await rm(join(cwd, 'drills/example-typescript.drill.ts'));
  const file = join(cwd, 'drills/example.drill.yml');
  await writeFile(file, change(await readFile(file, 'utf8')));
  await appendFile(file, `${lines}\n`);
  for (const [name, text] of Object.entries(files)) await writeFile(join(cwd, name), text);
  const run = (...words: string[]) =>
    execa(process.execPath, [MAIN, ...words], { cwd, reject: false, all: true });
  const list = async () => {
    const { stdout } = await run('list', '--json');
    return JSON.parse(stdout) as { name: string; tags: string[]; objectives: object }[];
  };
  return { cwd, run, list };
}

test('`all` has a drill for each failure, data node and target; only the total loss has the name and the tags of the file', async () => {
  const { list } = await exampleWith(
    'nodes: { managers: 3 }\ntags: [weekly]\ndisaster: [all, { name: power-cut, rto: 1m, rpo: 1s }]',
  );
  const drills = await list();
  expect(Object.fromEntries(drills.map(({ name, tags }) => [name, tags.join()]))).toEqual({
    example: 'weekly',
    'example.data-node-lost.manager-2': 'nightly',
    'example.volume-removed.db': 'nightly',
    'example.volume-removed.uploads': 'nightly',
    'example.power-cut': 'nightly',
    'example.manager-lost': 'nightly',
    'example.quorum-lost': 'nightly',
    'example.node-cut-off': 'nightly',
    'example.stack-removed': 'nightly',
    'example.backup-fails': 'nightly',
    'example.noticed-late': 'nightly',
  });
  const objectivesOf = (name: string) => drills.find((one) => one.name === name)?.objectives;
  expect(objectivesOf('example.power-cut')).toEqual({ rtoSeconds: 60, rpoSeconds: 1 });
  expect(objectivesOf('example.stack-removed')).toEqual({ rtoSeconds: 300, rpoSeconds: null });
});

test('an external secret without a test value is refused before a node starts', async () => {
  const { run } = await exampleWith(
    '',
    (text) => text.replace('../example/stack.yml', '[../example/stack.yml, ../secret.yml]'),
    {
      'secret.yml': 'services: { db: { secrets: [key] } }\nsecrets: { key: { external: true } }\n',
    },
  );
  const { exitCode, all } = await run('validate');
  expect(exitCode).toBe(64);
  expect(all).toContain('secrets: { key: { value: made-up } }');
});

test('`skip` leaves a failure out with its reason, and one night leaves out those of later nights', async () => {
  const { list, run } = await exampleWith(
    'nights: 1\ndisaster: [all, { name: power-cut, skip: we have a UPS }]',
  );
  expect((await list()).map(({ name }) => name).join()).not.toMatch(/power-cut|backup-fails|noticed-late/);
  expect((await run('validate', 'example')).all).toContain('we have a UPS');
});

test('targets that share a volume have one drill', async () => {
  const { list } = await exampleWith('disaster: volume-removed', (text) =>
    text.replace('restore:\n', 'restore:\n  web: { sqlite: /app.db, at: /uploads/app.db }\n'),
  );
  expect((await list()).map(({ name }) => name).toSorted()).toEqual([
    'example.volume-removed.db',
    'example.volume-removed.web',
  ]);
});

/** A project whose drill removes each of these bind mounts. */
const albumWith = (targets: readonly string[], fields: object = {}) =>
  exampleWith('', undefined, {
    'compose.yml': stringify({
      name: 'album',
      services: {
        web: {
          image: 'python:3.13-slim',
          volumes: [...targets.map((target, index) => `${target}:/${index}`), '/mnt/nas:/out'],
        },
      },
    }),
    'drills/album.drill.yml': stringify({
      compose: '../compose.yml',
      backup: { in: 'web', command: 'sh /backup.sh' },
      from: { directory: '/mnt/nas' },
      restore: Object.fromEntries(targets.map((target, index) => [target, { files: `/${index}.tar` }])),
      disaster: 'volume-removed',
      ...fields,
    }),
  });

test('targets whose names clash, or are in another script, each have a drill', async () => {
  const { list } = await albumWith(['./data', './Data', './data-2', './фото']);
  expect((await list()).flatMap(({ name }) => name.split('album.volume-removed.')[1] ?? [])).toEqual([
    'data',
    'data-2',
    'data-2-2',
    'фото',
  ]);
});

test.for([
  ['continues the history of its name in 0.5.0', 'album', './фото', {}, 2],
  ['does so if its file was renamed before', 'album', './фото', { formerly: 'pictures' }, 2],
  ['does so if its file is renamed with the update', 'pictures', './фото', { formerly: 'pictures' }, 2],
  ['does not take the history of another target', 'album', './data', {}, 1],
] as const)('the drill of a target in another script %s', async ([, file, target, fields, results]) => {
  const { cwd, run } = await albumWith(['./фото'], fields);
  const earlier = drillResult({
    drill: `${file}.volume-removed.data`,
    failure: `removal of the data of ${target}`,
  });
  await writeBelow(cwd, 'reports/ledger.jsonl', ledgerText(night('2026-11-23T02:00:00.000Z', [earlier])));
  const { exitCode, all } = await run('run', 'album.volume-removed.data', '--engine', 'unix:///nowhere.sock');
  expect(exitCode, all).toBe(2);
  const { stdout } = await run('history', 'album.volume-removed.фото', '--json');
  expect((JSON.parse(stdout) as { results: object[] }).results).toHaveLength(results);
});

test('says why `all` leaves a failure out, and which line adds it', async () => {
  const { stdout } = await (await exampleWith('disaster: all')).run('validate', 'example.total-loss');
  expect(stdout).toContain(
    'disaster quorum-lost: left out, because the drill has fewer than three managers. To test it, set `nodes: { managers: 3 }`',
  );
  expect(stdout).not.toContain('example.power-cut');
});

const APPLYING =
  'These apply to this application: total-loss, volume-removed, power-cut, stack-removed, backup-fails, noticed-late.';

test.for([
  ['disaster: power-cat', ['no failure named "power-cat"', 'Did you mean "power-cut"?', APPLYING]],
  [
    'disaster: [total-loss, manager-lost]',
    ['manager-lost does not apply', '`nodes: { managers: 3 }`', APPLYING],
  ],
  ['disaster: [power-cut, { name: power-cut, rto: 1m }]', ['"power-cut" is listed twice']],
  [
    'disaster: { name: oops, in: db, command: x, restore: [upload] }',
    ['"upload" is no restore target', '"uploads"'],
  ],
  ['disaster: { name: oops, in: bd, command: x, restore: db }', ['disaster.in', '"bd"']],
  ['disaster: { name: power-cut, in: db, command: x, restore: db }', ['name of a built-in failure']],
  ['disaster: { name: oops, in: db, command: x }', ['disaster.restore']],
] as const)('refuses %s', async ([line, texts]) => {
  const { exitCode, all } = await (await exampleWith(line)).run('run');
  expect(exitCode, all).toBe(64);
  for (const text of texts) expect(all).toContain(text);
});

test('refuses `disaster` without `backup`', async () => {
  const { run } = await exampleWith('disaster: all', (text) => text.replace(/^seed:.*^from/ms, 'from'));
  const { exitCode, all } = await run('run');
  expect([exitCode, all]).toEqual([64, expect.stringContaining('disaster: expected a job in `backup`')]);
});

test('`restore` refuses these drills', async () => {
  const { run } = await exampleWith('disaster: all');
  for (const name of ['example', 'example.power-cut']) {
    const { exitCode, all } = await run('restore', name);
    expect([exitCode, all]).toEqual([64, expect.stringContaining('tests a backup job with fixtures')]);
  }
});
