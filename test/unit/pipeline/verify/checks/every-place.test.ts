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
  return runCheck(
    everyPlaceHasEntry({
      session: { stacks, missingEntries, leftOut: new Set(leftOut) },
    } as unknown as RestoredStacks),
  );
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

/** @param targets the places without a restore target */
const missing = (...targets: readonly object[]) => ({
  result: 'unproven',
  reasons: [{ code: 'restore-target-missing', params: { targets } }],
});
const FILES = { files: 'TODO-path' };

test.for([
  { name: 'uploads', services: ['db'], isBindMount: false, proposal: FILES },
  { name: 'db', services: ['db'], isBindMount: false, proposal: FILES },
  { name: '/srv/photos', services: ['web'], isBindMount: true, proposal: FILES },
  // Only a person can say that a path with `tmp` in it has no accounts.
  { name: 'mail', services: ['web'], isBindMount: false, proposal: { empty: 'rebuilt at start' } },
  { name: 'web:/drafts', services: [], isBindMount: false, proposal: FILES },
] as const)('without the entry $name, names the place', async (target) => {
  const { [target.name]: _, ...restore } = ALL;
  const result = await check(restore);
  expect(result).toMatchObject(missing(target));
  expect(result.reasons?.[0]?.params).toEqual({ targets: [target] });
});

test('what only services use that the drill leaves out needs none', async () => {
  const { '/srv/photos': _, 'web:/drafts': __, mail: ___, ...restore } = ALL;
  expect(await check(restore, ['shop_web', 'shop_backup'])).toMatchObject({ result: 'pass' });
  expect(await check(ALL, [])).toMatchObject(missing({ name: 'store', services: ['backup'] }));
});

test('data that a left out service writes is needed by one that reads it', async () => {
  const compose = `
services:
  import: { image: import, volumes: ["prices:/prices"] }
  web: { image: web, volumes: ["prices:/prices:ro"] }
volumes: { prices: {} }`;
  expect(await check({}, ['shop_import'], compose)).toMatchObject({ result: 'unproven' });
  expect(await check({}, ['shop_import', 'shop_web'], compose)).toMatchObject({
    result: 'unproven',
    reasons: [{ code: 'no-volumes-or-bind-mounts' }],
  });
});

test('that one volume of a database may be empty says nothing about its rows', async () => {
  const compose = `
services: { db: { image: "postgres:17", volumes: ["rows:/var/lib/postgresql/data", "logs:/logs"] } }
volumes: { rows: {}, logs: {} }`;
  const logs = { empty: 'logs' };
  expect(await check({ logs }, [], compose)).toMatchObject(missing({ name: 'rows', services: ['db'] }));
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
  expect(await check({}, [], compose)).toMatchObject(
    missing(
      { name: 'files', services: ['web'], proposal: FILES },
      { name: 'web:/fast', services: [], proposal: FILES },
    ),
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
