// `--in-full`: the file with what reports show only in part.
import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { writeInFull } from '../../../src/runner/in-full.ts';
import { IN_FULL } from '../../../src/support/redaction/in-full.ts';
import { harmless } from '../../../src/support/redaction/sentence.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-in-full-'));
});
afterEach(async () => {
  Reflect.deleteProperty(process.env, IN_FULL);
  await rm(directory, { recursive: true });
});

test('gets whole lines, and only its owner reads it', async () => {
  const file = join(directory, 'said.log');
  await writeFile(file, '', { mode: 0o644 });
  await writeInFull(file, join(directory, 'reports'));
  expect(harmless('duplicate entry Tulip')).toBe('duplicate entry …');
  harmless('no space left on device');
  expect((await readFile(file, 'utf8')).replace(/^\S+ /, '')).toBe('duplicate entry Tulip\n');
  expect((await stat(file)).mode & 0o777).toBe(0o600);
});

test('is refused among the reports, as a folder, and as something that is no file', async () => {
  const reports = join(directory, 'reports');
  await expect(writeInFull(join(reports, 'said.log'), reports)).rejects.toThrow(
    /inside the reports directory/,
  );
  await expect(writeInFull(directory, reports)).rejects.toThrow(/--in-full .*directory/);
  const pipe = join(directory, 'pipe');
  execFileSync('mkfifo', [pipe]);
  await expect(writeInFull(pipe, reports)).rejects.toThrow(/--in-full/);
  expect(process.env[IN_FULL]).toBeUndefined();
});
