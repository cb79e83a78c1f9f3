// What borg may restore by itself on this machine, and which of its complaints mean nothing. A script stands for it.
import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';

let path = '';
beforeEach(async () => {
  path = await mkdtemp(join(tmpdir(), 'swarm-drill-borg-'));
  vi.stubEnv('PATH', `${path}:${process.env['PATH']}`);
  vi.stubEnv('SWARM_DRILL_CACHE', join(path, 'cache'));
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(path, { recursive: true });
});

const ARCHIVES = {
  archives: [{ name: 'shop-2026-12-20', hostname: 'shop', time: '2026-12-20T02:00:00.000000' }],
  encryption: { mode: 'none' },
};
/** @param files by their path, their mode as `ls` prints it @param warnings of the restore, which make borg fail */
async function pickWww(files: Readonly<Record<string, string>>, warnings: readonly string[] = []) {
  const items = Object.entries(files).map(([name, mode]) => {
    const item = { path: name, mode, uid: 0, gid: 0, size: 5, mtime: '2026-12-20T01:00:00.000000' };
    return JSON.stringify({ ...item, source: '', healthy: true });
  });
  const script = `#!/bin/sh
case "$*" in
  extract*) cat "$0.warnings" >&2; if grep -q killed "$0.warnings"; then kill -9 $$; fi; exit 1 ;;
  *--json-lines*) cat "$0.items" ;;
  *) cat "$0.archives" ;;
esac`;
  const program = join(path, 'borg');
  await writeFile(program, script);
  await chmod(program, 0o755);
  await writeFile(`${program}.warnings`, warnings.join('\n'));
  await writeFile(`${program}.items`, items.join('\n'));
  await writeFile(`${program}.archives`, JSON.stringify(ARCHIVES));
  await mkdir(join(path, 'repository'), { recursive: true });
  await writeFile(join(path, 'repository/config'), '');
  const store = await openStore({ borg: join(path, 'repository') }, { base: path });
  return pickItem(store, '/www', { now: new Date('2026-12-21') });
}

const WWW = { www: 'drwxr-xr-x', 'www/1/a': '-rw-r--r--', 'www/current': 'lrwxrwxrwx' };

test('it restores by itself, except where files are below a link', async () => {
  expect((await pickWww(WWW)).restoreTo).toBeDefined();
  expect((await pickWww({ ...WWW, 'www/current/uploads/a': '-rw-r--r--' })).restoreTo).toBeUndefined();
});

const ATTRIBUTE = 'when setting extended attribute btrfs.compression: [Errno 95] Operation not supported';
test.for([
  [['Warning: "--numeric-owner" has been deprecated. Use --numeric-ids instead.', ATTRIBUTE], undefined],
  [['www/1/a: Data integrity error', ATTRIBUTE], { blame: 'finding' }],
  // The disk of this machine says nothing about the backup.
  [[ATTRIBUTE, 'www/1/a: write: [Errno 28] No space left on device'], { blame: 'lab', code: 'disk-full' }],
  [['MemoryError'], { blame: 'harness' }],
  [['www/1/a: killed'], { blame: 'harness' }],
  // Nor does an error without a word.
  [[], { blame: 'harness' }],
] as const)('after the warnings %j it fails with %j', async ([warnings, error]) => {
  const restored = (await pickWww(WWW, warnings)).restoreTo?.(path);
  if (error === undefined) await restored;
  else await expect(restored).rejects.toMatchObject(error);
});
