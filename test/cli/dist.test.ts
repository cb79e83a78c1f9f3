// A copy of this clone whose sources change: it always runs what they say.
import { existsSync } from 'node:fs';
import { appendFile, mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readVersion } from '../../src/support/version.ts';
import { ROOT } from '../support/program.ts';
import { needs } from '../support/needs.ts';

let home: string;
const inClone = (path = ''): string => join(home, 'clone', path);
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-dist-'));
  await execa('mkdir', [inClone()]);
  await execa(
    'cp',
    [
      '-a',
      'package.json',
      'package-lock.json',
      'tsconfig.json',
      'tsconfig.build.json',
      'src',
      'dist',
      inClone(),
    ],
    { cwd: ROOT },
  );
  await symlink(join(ROOT, 'node_modules'), inClone('node_modules'));
});
afterEach(() => rm(home, { recursive: true }));

const START = (): string[] => [inClone('src/cli/start.mjs'), '--version'];
const start = () => execa(process.execPath, START(), { reject: false });
const say = (word: string) =>
  appendFile(inClone('src/cli/command-line.ts'), `console.log('${word}' as string);\n`);

test('compiles the source that has changed and no other, and forgets one that is gone', async () => {
  await writeFile(inClone('src/cli/extra.ts'), 'export {};');
  await start();
  expect(existsSync(inClone('dist/cli/extra.js'))).toBe(true);
  const { ino } = await stat(inClone('dist/index.js'));
  await say('changed');
  await rm(inClone('src/cli/extra.ts'));
  const all = await Promise.all([start(), start()]);
  expect(all.map(({ stdout }) => stdout)).toEqual([`changed\n${readVersion()}`, `changed\n${readVersion()}`]);
  expect(existsSync(inClone('dist/cli/extra.js'))).toBe(false);
  expect((await stat(inClone('dist/index.js'))).ino).toBe(ino);
});

test('names a mistake in a source, and takes back what it had compiled beside it', async () => {
  const [changed, broken] = [inClone('src/cli/command-line.ts'), inClone('src/workload.ts')];
  const before = await Promise.all([readFile(changed), readFile(broken)]);
  await say('changed');
  await writeFile(broken, '\nconst a = (;');
  const { exitCode, stderr } = await start();
  expect(exitCode).toBe(2);
  expect(stderr).toContain('src/workload.ts(2,12): error');
  await Promise.all([writeFile(changed, before[0]), writeFile(broken, before[1])]);
  expect(await start()).toMatchObject({ exitCode: 0, stdout: readVersion() });
});

test('runs new sources where the clone is read-only, as for a systemd service', needs('root'), async () => {
  await say('pulled');
  const readOnly = 'mount --bind -o ro "$0" "$0" && exec "$@"';
  const { stdout } = await execa(
    'unshare',
    ['--mount', 'sh', '-c', readOnly, inClone(), process.execPath, ...START()],
    {
      env: { SWARM_DRILL_CACHE: join(home, 'cache') },
    },
  );
  expect(stdout).toBe(`pulled\n${readVersion()}`);
  expect(await readFile(inClone('dist/cli/command-line.js'), 'utf8')).not.toContain('pulled');
});
