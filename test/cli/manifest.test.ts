// How `swarm-drill manifest` fails. test/manifest/ runs it on an engine.
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { tagOf } from '../../src/support/owner.ts';
import { swarmDrill } from '../support/program.ts';

let directory: string;
beforeEach(async () => void (directory = await mkdtemp(join(tmpdir(), 'swarm-drill-manifest-'))));
afterEach(() => rm(directory, { recursive: true }));

const record = (name: string, ...args: string[]) =>
  swarmDrill(
    'manifest',
    '--engine',
    `unix://${directory}/missing.sock`,
    '--output',
    join(directory, name),
    ...args,
  );

test("without an engine, it exits with code 0, and leaves only a header in place of yesterday's manifest", async () => {
  const [name, active] = ['manifest.json.gz', `manifest.json.gz.${tagOf(process.pid)}.tmp`];
  for (const file of [name, active, `${name}.${tagOf(99_999_999)}.tmp`])
    await writeFile(join(directory, file), 'old');
  const { exitCode, stdout, stderr } = await record(name);
  expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: '' });
  expect(stderr).toContain('warning: no complete manifest was written');
  const content = gunzipSync(await readFile(join(directory, name))).toString();
  expect(JSON.parse(content)).toMatchObject([{ 'swarm-drill-manifest': 2 }]);
  expect((await stat(join(directory, name))).mode & 0o777).toBe(0o600);
  expect(await readdir(directory)).toEqual([name, active]);
});

test.for([
  [0, 'missing/manifest.json.gz'],
  [2, 'manifest.json.gz', '--strict'],
  [64, 'manifest.json.gz', '--timeout', '30d'],
] as const)('exits with code %i for %s', async ([exitCode, name, ...args]) => {
  expect(await record(name, ...args)).toMatchObject({ exitCode, stderr: expect.stringMatching(/\S/) });
});
