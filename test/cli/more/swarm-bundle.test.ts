// `swarm bundle` writes one file that does what `swarm backup` and `swarm restore` do, where nothing else of swarm-drill is.
// test/methods/swarm-backup/ backs up and restores a swarm with it.
import { copyFile, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { buildBundle } from '../../../bundle/build.mjs';
import { type Bundle, writeBundle } from '../../support/bundle.ts';
import { swarmDrill } from '../../support/program.ts';
import { folderOfNode } from '../../support/conda-forge.ts';
import { sha256 } from '../../../src/support/sha256.ts';

let bundle: Bundle;
beforeAll(async () => (bundle = await writeBundle()), 240_000);
afterAll(() => bundle[Symbol.asyncDispose]());

const run = (file: string, args: readonly string[], env: Record<string, string> = {}) =>
  execa(file, args, { cwd: bundle.directory, env: { NO_COLOR: '1', ...env }, reject: false });

test('it is one file of less than 10 MB, with the licenses of what it contains', async () => {
  expect(await readdir(bundle.directory)).toEqual(['swarm-drill.mjs']);
  expect((await stat(bundle.file)).size).toBeLessThan(10e6);
  const text = await readFile(bundle.file, 'utf8');
  const packages = new Set(
    [...text.matchAll(/^ *\/\/ node_modules\/((?:@[^/\n]+\/)?[^/\n]+)/gm)].map(([, name]) => name),
  );
  expect(packages.size).toBeGreaterThan(10);
  for (const name of packages) expect(text).toMatch(new RegExp(`^// ${name} \\d[^:]*: \\S`, 'm'));
});

test('prints help and refuses wrong usage', async () => {
  const node = process.execPath;
  const help = await run(node, [bundle.file, 'swarm', 'backup', '--help']);
  expect(help).toMatchObject({ exitCode: 0, stderr: '' });
  const original = await swarmDrill('swarm', 'backup', '--help');
  expect(help.stdout).toBe(original.stdout.replaceAll('swarm-drill swarm', 'node swarm-drill.mjs swarm'));

  const wrong = await run(node, [
    bundle.file,
    'swarm',
    'restore',
    '--input',
    'gone',
    '--passphrase-file',
    bundle.file,
  ]);
  expect(wrong).toMatchObject({ exitCode: 64, stdout: '' });
  expect(wrong.stderr).toContain('Pass the file that `node swarm-drill.mjs swarm backup` wrote.');

  const engine = `unix://${bundle.directory}/missing.sock`;
  const manifest = await run(node, [bundle.file, 'manifest', '--engine', engine, '--output', '-']);
  expect(manifest).toMatchObject({ exitCode: 0, stdout: '' });
  expect(manifest.stderr).toContain(`the engine at ${engine} does not answer`);

  const unknown = await run(node, [bundle.file, 'run']);
  expect(unknown).toMatchObject({ exitCode: 64, stdout: '' });
  expect(unknown.stderr).toContain('expected a command: manifest, swarm');
  expect(unknown.stderr).toContain('For other commands, such as `run`, install the npm package.');
});

test('it is a command where it has that name in a directory of PATH, and can write itself', async () => {
  const written = await run(process.execPath, [bundle.file, 'swarm', 'bundle', '--output', 'swarm-drill']);
  expect(written).toMatchObject({ exitCode: 0, stderr: '' });
  const command = join(bundle.directory, 'swarm-drill');
  expect(sha256(await readFile(command))).toBe(sha256(await readFile(bundle.file)));
  const PATH = `${bundle.directory}:${process.env['PATH'] ?? ''}`;
  const { exitCode, stderr } = await run(
    'swarm-drill',
    ['swarm', 'restore', '--input', 'gone', '--passphrase-file', command],
    { PATH },
  );
  expect(exitCode).toBe(64);
  expect(stderr).toContain('Pass the file that `swarm-drill swarm backup` wrote.');
});

test('refuses an older Node.js in words', { timeout: 240_000 }, async (context) => {
  const { exitCode, stderr } = await run(`${await folderOfNode(context, '20.9')}/node`, [
    bundle.file,
    '--version',
  ]);
  expect({ exitCode, stderr }).toEqual({
    exitCode: 2,
    stderr:
      'swarm-drill: Node.js 20.9.0 is too old for this single-file build of swarm-drill, which needs Node.js 26.10 or newer\nwhat to do: Upgrade Node.js to a current version.',
  });
});

test('replaces a file only with --overwrite', async () => {
  const other = join(bundle.directory, 'other');
  await copyFile(new URL(import.meta.url), other);
  const refused = await swarmDrill('swarm', 'bundle', '--output', other);
  expect(refused).toMatchObject({ exitCode: 64, stdout: '' });
  expect(refused.stderr).toContain('--overwrite');
  expect(sha256(await readFile(other))).toBe(sha256(await readFile(new URL(import.meta.url))));
  expect(await swarmDrill('swarm', 'bundle', '--output', other, '--overwrite')).toMatchObject({
    exitCode: 0,
  });
  expect(sha256(await readFile(other))).toBe(sha256(await readFile(bundle.file)));
});

test('is not built with a module that reads a file beside itself', async () => {
  await expect(buildBundle('src/lab/prepare.ts')).rejects.toThrow(
    /would not work:\n(?:.*\n)*src\/lab\/prepare\.ts:\d+: /,
  );
});
