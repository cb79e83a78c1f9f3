// What a volume has, listed and compared by find, sort and comm of this machine, while its files change.
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { compareContents, recordContents } from '../../../../src/lab/containers/volume-contents.ts';
import { listVolume } from '../../../../src/lab/containers/volume-list.ts';
import type { Program } from '../../../support/in-memory-engine.ts';
import { createInMemorySwarm, InMemoryArtifact } from '../../../support/in-memory-swarm.ts';
import { failureOf } from '../../../support/method-lab.ts';
import { needs } from '../../../support/needs.ts';

const DEEP = 'a/b/c/d/e/f/deep';

/** Runs the scripts on `files` in this directory. */
const bashIn =
  (directory: string, find = 'find'): Program =>
  ({ argv: [, , script = '', name = '', , ...expression], input }) => {
    const here = script.replaceAll('/tmp/', `${directory}/`).replaceAll('/volume', join(directory, 'files'));
    const env = { ...process.env, LC_ALL: 'C' };
    const { status, stdout, stderr } = spawnSync('bash', ['-c', here, name, find, ...expression], {
      env,
      input,
    });
    return { exitCode: status ?? 1, stdout, stderr: String(stderr) };
  };

/** @param change what happens when find is about to read the directory `DEEP` for the first time */
async function listDuring(change: string): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'swarm-drill-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const volume = join(directory, 'files');
  mkdirSync(join(volume, DEEP), { recursive: true });
  for (const file of [`${DEEP}/er`, 'a/late', 'two\nlines']) writeFileSync(join(volume, file), '');
  const find = join(directory, 'find');
  const isAgain = `[ -e ${directory}/begun ] && exec find "$@"; touch ${directory}/begun`;
  const changing = `exec find "$@" -name deep -exec sh -c '${change}' ';'`;
  writeFileSync(find, `#!/bin/sh\n${isAgain}\n${changing}\n`, { mode: 0o755 });
  const lab = createInMemorySwarm({ bash: bashIn(directory, find) });
  const list = (
    await listVolume(lab.volume('files'), 'cat /tmp/now', { loses: [], hasIdentity: false, read: text })
  ).output;
  return list.split('\0').map((entry) => entry.split('//')[0] ?? '');
}

test('has everything when a directory is moved that find is in', needs('GNU find'), async () => {
  expect(await listDuring('mv a/b/c moved')).toEqual([
    '.',
    './a',
    './a/b',
    './a/late',
    './moved',
    './moved/d',
    './moved/d/e',
    './moved/d/e/f',
    './moved/d/e/f/deep',
    './moved/d/e/f/deep/er',
    './two\nlines',
    '',
  ]);
});

test('accepts that a directory becomes a file', needs('GNU find'), async () => {
  expect(await listDuring(`rm -r ${DEEP}; touch ${DEEP}`)).toContain('./a/late');
});

test(
  'compares what did not change during the backup, and names all that differs',
  needs('GNU find'),
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'swarm-drill-test-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const volume = (...path: string[]): string => join(directory, 'files', ...path);
    mkdirSync(volume('kept/in'), { recursive: true });
    for (const name of ['kept/in/a', 'kept/two\nlines', 'kept/grüße', 'moved', 'log'])
      writeFileSync(volume(name), 'four');
    const lab = createInMemorySwarm({ bash: bashIn(directory) });
    const artifact = new InMemoryArtifact();
    const copy = async (): Promise<void> => {
      cpSync(volume(), join(directory, 'copy'), { recursive: true });
      writeFileSync(volume('log'), 'more');
      renameSync(volume('moved'), volume('renamed'));
    };
    const recorded = await recordContents(lab.volume('files'), artifact.writer, [], copy);
    expect(recorded).toEqual({
      changing: 3,
      warnings: [expect.stringMatching(/: 3 entries \("log", "moved", "renamed"\)$/)],
    });
    const compare = (): Promise<void> =>
      compareContents(
        lab.volume('files'),
        { ...artifact.reader({}), metadata: recorded },
        {
          loses: [],
          filled: Promise.resolve(),
        },
      );
    rmSync(volume(), { recursive: true });
    renameSync(join(directory, 'copy'), volume());
    await compare();
    chmodSync(volume('kept/grüße'), 0o600);
    expect(await failureOf(compare())).toMatchObject({
      code: 'owners-lost',
      message: expect.stringMatching(
        /"kept\/grüße" changed from \d+:\d+,0644 to \d+:\d+,0600 \(uid:gid,mode\)$/,
      ),
    });
    writeFileSync(volume('kept/two\nlines'), 'longer');
    rmSync(volume('kept/in/a'));
    expect(await failureOf(compare())).toMatchObject({
      code: 'restore-incomplete',
      message: expect.stringContaining(
        'restored 6 entries with 18 bytes (expected 5 entries with 12 bytes): 1 missing, 1 with a different file type or size, 2 unexpected',
      ),
      output: expect.stringContaining('missing: "kept/in/a"\nchanged: "kept/two\\nlines"'),
    });
  },
);
