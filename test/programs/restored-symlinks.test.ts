// A symlink that a backup restores must not redirect a mount, another restore target or a database file out of the restored data.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { BackupPlan } from '../../src/drill/stored-plan.ts';
import { loadDrillFile } from '../../src/drill-kinds/backup-drill.ts';
import { describeError } from '../../src/support/errors.ts';
import { needs } from '../support/needs.ts';
import { ROOT } from '../support/program.ts';
import { initRestic } from '../support/restic.ts';
import { createStage, type Stage } from './store/tools.ts';

let stage: Stage;
const at = (path: string): string => join(stage.path, path);
const sh = (script: string) => stage.run({ RESTIC_PASSWORD: 'lily' }, 'sh', '-ec', script);

beforeEach(async () => {
  stage = await createStage();
  await sh(`mkdir -p shop outside bk/data/real bk/media; echo a >bk/data/real/a; echo b >bk/media/b
echo 'BEGIN; CREATE TABLE t (id); COMMIT;' >bk/app.sql; top=$PWD; cd bk/data
ln -s "$top/outside" out; ln -s ../../outside up; ln -s out chain; ln -s loop loop; ln -s . self; ln -s self/.. parent
ln -s real current; ln -s "$top/shop/data/real" absolute; ln -s ../media sibling; ln -P out twin`);
});
afterEach(() => stage[Symbol.asyncDispose]());

async function load(mounts: readonly string[], restore: object = {}, from: object = { directory: '../bk' }) {
  const web = { image: 'web:1', volumes: ['./data:/data', './media:/media', 'state:/state', ...mounts] };
  await writeFile(at('shop/compose.yml'), stringify({ services: { web }, volumes: { state: {} } }));
  const usual = { './data': { files: '/data' }, './media': { files: '/media' }, state: { files: '/data' } };
  const drill = { compose: 'compose.yml', from, restore: { ...usual, ...restore } };
  await writeFile(at('shop/shop.drill.yml'), stringify(drill));
  return (await loadDrillFile(at('shop/shop.drill.yml'))).plan;
}

const outcome = async (...given: Parameters<typeof load>): Promise<string> =>
  ((await load(...given)) as unknown as BackupPlan)
    .find({ at: undefined })
    .then(() => 'accepted', describeError);

const refusalOf = (link: string): RegExp => new RegExp(`symlink \\S*/${link} in the backup[^]*realpath`);

describe('a restored symlink', needs('root', 'GNU tar'), () => {
  test.for(['out', 'up', 'chain', 'loop', 'parent'])('is refused above a bind mount: %s', async (link) => {
    expect(await outcome([`./data/${link}/inner:/inner`])).toMatch(refusalOf(link));
  });

  test.for(['real', 'current', 'absolute', 'sibling'])('may lead to restored data: %s', async (name) => {
    expect(await outcome([`./data/${name}:/inner`])).toBe('accepted');
  });

  test('may not lead to a sibling if its directory is on another disk', async () => {
    await sh('ln -s ../outside shop/data');
    expect(await outcome(['./data/sibling:/inner'])).toMatch(refusalOf('sibling'));
  });

  test.for(['/media', '/media/b'])('is refused above the nested target of %s', async (files) => {
    const restore = { './data/out/inner': { files } };
    expect(await outcome(['./data/out/inner:/inner'], restore)).toMatch(refusalOf('out'));
  });

  test('is found in a target that another symlink redirects', async () => {
    const mounts = ['./data/current:/current', './data/real/out:/inner'];
    expect(await outcome(mounts, { './data/current': { files: '/data' } })).toMatch(refusalOf('out'));
  });

  test.for(['/data', '/state'])('must keep an SQLite file inside %s', async (mount) => {
    const withFile = (path: string) => outcome([], { web: { sqlite: '/app.sql', at: `${mount}/${path}` } });
    expect(await withFile('out/app.db')).toMatch(refusalOf('out'));
    expect(await withFile('sibling/app.db')).toMatch(refusalOf('sibling'));
    expect(await withFile('current/app.db')).toBe('accepted');
    // The file replaces this symlink.
    expect(await withFile('out')).toBe('accepted');
  });

  test('does not redirect the temporary file of an SQLite database', async () => {
    await sh(`: >outside/file; ln -s ../outside/file shop/app.db.part
python3 '${ROOT}/src/databases/sqlite/load-sqlite.py' shop/app.db sql 0 <bk/app.sql`);
    expect(await readFile(at('outside/file'))).toHaveLength(0);
  });

  test.for(['/data.tar', '/data.tar/'])('is found in %s, also as a hard link', async (files) => {
    await sh('tar --sort=name -cf bk/data.tar -C bk/data .');
    const withMount = (name: string) => outcome([`./data/${name}:/inner`], { './data': { files } });
    expect(await withMount('out')).toMatch(refusalOf('out'));
    expect(await withMount('twin')).toMatch(refusalOf('twin'));
    expect(await withMount('current')).toBe('accepted');
  });

  test('is found in a restic snapshot', needs('restic'), async () => {
    await initRestic(at('restic'), 'lily');
    await sh('echo RESTIC_PASSWORD=lily >env; cd bk; restic --no-cache --repo ../restic backup data media');
    const from = { restic: '../restic', env: '../env' };
    expect(await outcome(['./data/out:/inner'], {}, from)).toMatch(refusalOf('out'));
    expect(await outcome(['./data/current:/inner'], {}, from)).toBe('accepted');
  });

  test('is refused by validate, too', async () => {
    const plan = await load(['./data/out:/inner']);
    expect(await plan.check?.().then(() => 'accepted', describeError)).toMatch(refusalOf('out'));
  });
});
