// What a drill in TypeScript gets from a repository of restic, as far as no node is needed: whether it is there, and why not.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { RunSettings } from '../../../src/runner/jobs/settings.ts';
import { findReady } from '../../../src/runner/ready.ts';
import type { Drill } from '../../../src/drill/plan.ts';
import { readRecordedText } from '../../../src/drill/recorded-text.ts';
import type { Volume } from '../../../src/lab/containers/volume.ts';
import { checkStores } from '../../../src/drill-kinds/scenario/declared-stores.ts';
import { readStacks, type Session } from '../../../src/pipeline/deploy/session.ts';
import { type StoredBackup, storedBackup } from '../../../src/drill-kinds/scenario/stored-backup.ts';
import { findService } from '../../../src/project/mounts/lookup.ts';
import { openStore } from '../../../src/sources/open.ts';
import { initRestic } from '../../support/restic.ts';
import { createStage, hashOf, type Stage } from './tools.ts';
import { needs } from '../../support/needs.ts';

const COMPOSE = `
services:
  db: { image: 'postgres:17', volumes: ['db:/var/lib/postgresql/data', 'uploads:/uploads'] }
  cache: { image: 'valkey/valkey:8' }
volumes: { db: {}, uploads: {} }
`;

let stage: Stage;
let stacks: Session['stacks'];
let night: StoredBackup;
/** No test gets as far as a node. */
const uploads = { node: {}, name: 'shop_uploads' } as Volume;

beforeAll(async () => {
  stage = await createStage();
  await writeFile(join(stage.path, 'shop.yml'), COMPOSE);
  await writeFile(join(stage.path, 'restic.env'), 'RESTIC_PASSWORD=secret\n');
  ({ stacks } = await readStacks({ stack: { shop: 'shop.yml' } }, stage.path));
  night = storedBackup({ restic: join(stage.path, 'nas'), env: join(stage.path, 'restic.env') });
});
afterAll(() => stage[Symbol.asyncDispose]());

describe('a repository', needs('restic'), () => {
  beforeAll(async () => {
    const restic = (...args: string[]) =>
      stage.run({ RESTIC_PASSWORD: 'secret' }, 'restic', '--no-cache', '--repo', 'nas', ...args);
    await stage.run({}, 'mkdir', '-p', 'srv/uploads', 'srv/empty');
    await writeFile(join(stage.path, 'srv/uploads/a.jpg'), 'a');
    await initRestic(join(stage.path, 'nas'), 'secret');
    await restic('backup', 'srv');
  });

  test('is looked at before anything starts, and not changed', async () => {
    const before = await hashOf(join(stage.path, 'nas'));
    const needs = await checkStores('/shop/drills/shop.drill.ts');
    expect(needs).toMatchObject([{ state: 'ok', detail: expect.stringMatching(/nas can be read$/) }]);
    await expect(
      night.files('/nothing').findFor('shop_uploads', { stacks, at: undefined }),
    ).rejects.toThrow();
    expect(await hashOf(join(stage.path, 'nas'))).toBe(before);
  });

  test.for([
    ['gone', /^uploads: no \/srv\/gone in restic repository .* has these entries in \/srv: /],
    ['empty', /^uploads: \/srv\/empty is empty in snapshot /],
  ] as const)('without the files is a finding that names the volume: %s', async ([folder, reason]) => {
    const files = night.files(`/srv/${folder}`);
    await expect(files.findFor('shop_uploads', { stacks, at: undefined })).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(reason),
    });
  });

  test('has an earlier backup, if the run asks for one', async () => {
    const drill = { name: 'shop', plan: {}, file: '/shop/drills/shop.drill.ts' } as Drill;
    const asked = { at: '2001-01-01' } as RunSettings;
    expect(await findReady([drill], asked, () => undefined)).toEqual([drill]);
    const other = { ...drill, file: '/shop/drills/shop.drill.yml' };
    await expect(findReady([other], asked, () => undefined)).rejects.toThrow(
      'does not restore an existing backup',
    );
    const files = night.files('/srv/uploads');
    await expect(files.findFor('shop_uploads', { stacks, at: asked.at })).rejects.toMatchObject({
      code: 'no-backup-then',
    });
  });
});

test('a missing program is named as for a drill file', async () => {
  vi.stubEnv('PATH', '/nowhere');
  const from = { restic: join(stage.path, 'nas') };
  const ofDrillFile: unknown = await openStore(from, { base: stage.path })
    .then((store) => store.points())
    .catch((error: unknown) => error);
  const ofDrill: unknown = await checkStores('/shop/drills/shop.drill.ts').catch((error: unknown) => error);
  vi.unstubAllEnvs();
  expect(ofDrill).toMatchObject({ blame: 'usage', message: expect.stringContaining('restic is needed') });
  expect(ofDrill).toEqual(ofDrillFile);
});

test.for<[string, () => Promise<unknown>, string, string]>([
  [
    'files for a database',
    () => night.files('/srv').findFor(findService('db', stacks, ''), { stacks, at: undefined }),
    "files('/srv') can be restored only into a volume of a stack",
    'volumes: { uploads: backup.files(…) }',
  ],
  [
    'a dump for a volume',
    () => night.dump('/a.sql').findFor('shop_uploads', { stacks, at: undefined }),
    "dump('/a.sql') can be restored only into a database of a stack",
    'databases: { db: backup.dump(…) }',
  ],
  [
    'a part without its stack',
    () => night.files('/srv').restoreInto(uploads),
    "files('/srv') can be restored only into a volume of a stack",
    'shop.restoreInto(swarm,',
  ],
  [
    'a dump for a server that loads none',
    () => night.dump('/a.rdb').findFor(findService('cache', stacks, ''), { stacks, at: undefined }),
    'service cache: expected a Postgres, MariaDB or MySQL server, got valkey',
    'volumes',
  ],
])('%s is refused, with what to write', async ([, restore, reason, hint]) => {
  await expect(restore()).rejects.toMatchObject({
    blame: 'usage',
    message: expect.stringContaining(reason),
    hint: expect.stringContaining(hint),
  });
});

test('a field that no store has is refused', () => {
  expect(() => storedBackup({ restic: '/nas', pasword: 'x' } as never)).toThrow(/pasword/);
});

test('a field with a value of the wrong type is named', () => {
  expect(() => storedBackup({ restic: 7 } as never)).toThrow(
    /is not valid: restic: invalid input: expected string$/,
  );
});

test('the report has nothing of what such a drill says, except its digest', async () => {
  const file = join(stage.path, 'night.drill.ts');
  await writeFile(file, "storedBackup({ restic: 'rest:https://me:hunter2@nas/' });\n");
  expect(await readRecordedText({ file, plan: {} as Drill['plan'] })).toMatch(
    /^# HMAC-SHA-256 of the file, with key \w+: [\da-f]{64}\n$/,
  );
});
