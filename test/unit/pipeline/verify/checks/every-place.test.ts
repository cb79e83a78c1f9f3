// A place with data that the drill file forgets is restored empty: it is named, and the drill is not green.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readFiles } from '../../../project/compose/files.ts';
import { expect, test } from 'vitest';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import { readStack } from '../../../../../src/project/compose/read-stack.ts';
import type { BackupDrillInput } from '../../../../../src/project/drill-file/definition.ts';
import { findTargets, withFullPaths } from '../../../../../src/project/drill-file/targets.ts';
import { findOrigins } from '../../../../../src/pipeline/locate/origins/find-origins.ts';
import { storesOf } from '../../../../../src/pipeline/locate/find-stored.ts';
import { everyPlaceHasEntry } from '../../../../../src/pipeline/verify/checks/every-place.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';

const SHOP = `
services:
  db: { image: "postgres:17", volumes: ["db:/var/lib/postgresql/data", "uploads:/srv/uploads"] }
  web: { image: web, volumes: ["/srv/photos:/photos", "/srv/photos/new:/new", "mail:/var/tmp", /drafts] }
  backup: { image: "offen/docker-volume-backup", volumes: ["db:/backup/db:ro", "store:/archive"] }
volumes: { db: {}, uploads: {}, mail: {}, store: {} }
`;

async function check(
  restore: BackupDrillInput['restore'],
  leftOut: readonly string[] = ['shop_backup'],
  compose = SHOP,
) {
  const stacks = [await readFiles({ 'shop.yml': compose })];
  const targets = findTargets({ restore, from: { directory: '/backup' } } as never, stacks);
  const { missingEntries } = await findOrigins({
    drill: {},
    stacks,
    leftOut: new Set(leftOut),
    targets,
    withFetched: false,
    options: { base: '/', rpo: undefined, open: storesOf('/') },
  });
  const { result, detail } = await runCheck(
    everyPlaceHasEntry({
      session: { stacks, missingEntries, leftOut: new Set(leftOut) },
    } as unknown as RestoredStacks),
  );
  return { result, detail };
}

const ALL = {
  db: { postgres: 'shop.dump' },
  uploads: { files: 'uploads' },
  '/srv/photos': { files: 'photos' },
  mail: { empty: 'rebuilt at start' },
  'web:/drafts': { empty: 'drafts' },
} as const;

test('passes when each place has an entry: a dump has the files of its database, a directory what is in it', async () => {
  expect(await check(ALL)).toMatchObject({ result: 'pass' });
  expect(await check({ ...ALL, db: { empty: 'made again' }, shop_uploads: ALL.uploads })).toMatchObject({
    result: 'pass',
  });
});

const REPLACE = ', and replace TODO-path with the path in the backup. Or use the value';
const EMPTY = '`{ empty: <reason> }` to start without data';
const OF_VOLUME = `${REPLACE} ${EMPTY}.`;
const OF_PATH = `${REPLACE} \`{ project: <reason> }\` to use the files in your project directory, or ${EMPTY}.`;
const OF_CACHE =
  '. The text after `empty:` is your reason for starting without data. Or use the value `{ files: <path in the backup> }` to restore the data.';

test.for([
  ['uploads', 'uploads (used by service db)', 'uploads: { files: TODO-path }', OF_VOLUME],
  ['db', 'db (used by service db)', 'db: { files: TODO-path }', OF_VOLUME],
  ['/srv/photos', '/srv/photos (used by service web)', '/srv/photos: { files: TODO-path }', OF_PATH],
  // Only a person can say that a path with `tmp` in it has no accounts.
  ['mail', 'mail (used by service web)', 'mail: { empty: rebuilt at start }', OF_CACHE],
  ['web:/drafts', 'web:/drafts', 'web:/drafts: { files: TODO-path }', OF_VOLUME],
] as const)('without the entry %s, names the place', async ([left, named, line, rest]) => {
  const { [left]: _, ...restore } = ALL;
  expect(await check(restore)).toEqual({
    result: 'unproven',
    detail: `the drill has no restore target for ${named}. What to do: Add \`${line}\` under \`restore\` in the drill file${rest}`,
  });
});

test('what only services use that the drill leaves out needs none', async () => {
  const { '/srv/photos': _, 'web:/drafts': __, mail: ___, ...restore } = ALL;
  expect(await check(restore, ['shop_web', 'shop_backup'])).toMatchObject({ result: 'pass' });
  expect(await check(ALL, [])).toMatchObject({
    detail: expect.stringContaining('store (used by service backup)') as string,
  });
});

test('data that a left out service writes is needed by one that reads it', async () => {
  const compose = `
services:
  import: { image: import, volumes: ["prices:/prices"] }
  web: { image: web, volumes: ["prices:/prices:ro"] }
volumes: { prices: {} }`;
  expect(await check({}, ['shop_import'], compose)).toMatchObject({ result: 'unproven' });
  expect(await check({}, ['shop_import', 'shop_web'], compose)).toEqual({
    result: 'unproven',
    detail: 'no service of the drill has a volume or bind mount',
  });
});

test('that one volume of a database may be empty says nothing about its rows', async () => {
  const compose = `
services: { db: { image: "postgres:17", volumes: ["rows:/var/lib/postgresql/data", "logs:/logs"] } }
volumes: { rows: {}, logs: {} }`;
  const logs = { empty: 'logs' };
  expect(await check({ logs }, [], compose)).toMatchObject({
    detail: expect.stringMatching(
      /^the drill has no restore target for rows \(used by service db\)\. /,
    ) as string,
  });
  expect(await check({ logs, db: { empty: 'a copy' } }, [], compose)).toMatchObject({ result: 'pass' });
});

test('a volume of the cluster has data as any other, and one in memory has none', async () => {
  const compose = `
services:
  web:
    image: web
    volumes:
      - { type: cluster, source: files, target: /files }
      - { type: cluster, source: "group:fast", target: /fast }
      - { type: volume, source: sessions, target: /sessions }
volumes: { files: { driver: csi }, sessions: { driver_opts: { type: tmpfs, device: tmpfs } } }`;
  expect((await check({}, [], compose)).detail).toMatch(
    /^the drill has no restore target for files \(used by service web\), web:\/fast\. What to do: Add `files: .*`, `web:/,
  );
  expect(await check({ files: { files: 'x' }, 'web:/fast': { empty: 'x' } }, [], compose)).toMatchObject({
    result: 'pass',
  });
});

test('names what several stacks call the same so that the line can be pasted', async () => {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-two-'));
  try {
    const stacks = await Promise.all(
      ['one', 'two'].map(async (name) => {
        const file = join(home, name, 'stack.yml');
        await mkdir(join(home, name));
        const compose =
          'services: { web: { image: web, volumes: ["./conf:/conf", "data:/data", /x] } }\nvolumes: { data: {} }';
        await writeFile(file, compose);
        return readStack(name, [file], {});
      }),
    );
    const answer = (restore: object) => {
      const drill = withFullPaths({ restore, expect: [] } as never, stacks);
      return findOrigins({
        drill: {},
        stacks,
        leftOut: new Set(),
        targets: findTargets(drill, stacks),
        withFetched: false,
        options: { base: home, rpo: undefined, open: storesOf(home) },
      });
    };
    const names = (await answer({})).missingEntries.map(({ line = '' }) => line.replace(/: \{.*/, ''));
    expect(names).toEqual(['./conf', 'one_data', 'one_web:/x', '../two/conf', 'two_data', 'two_web:/x']);
    const entries = names.map((name) => [name, { empty: 'x' }]);
    expect((await answer(Object.fromEntries(entries))).missingEntries).toEqual([]);
  } finally {
    await rm(home, { recursive: true });
  }
});
