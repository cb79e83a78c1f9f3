// `report` rebuilds reports from journals, even from damaged ones.
import { mkdtemp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { JOURNAL_VERSION } from '../../src/formats/journal/versions.ts';
import { createKeyPair } from '../../src/records/evidence/format/keys.ts';
import { asText, notRecoveredSample, recoveredSample } from '../support/report/samples.ts';
import { HttpServer } from '../support/http-server.ts';
import { MAIN, ROOT, swarmDrill } from '../support/program.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
});
afterEach(() => rm(directory, { recursive: true }));

async function journalOf(drill: string, text: string): Promise<string> {
  await mkdir(join(directory, drill));
  await writeFile(join(directory, drill, 'journal.jsonl'), text);
  return join(directory, drill);
}

test('rebuilds every drill of a run, its index, and prints the summary', async () => {
  await journalOf('good', asText(recoveredSample()));
  await journalOf('bad', asText(notRecoveredSample()));
  const { exitCode, stdout } = await swarmDrill('report', directory);
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^recovered: total-loss: /m);
  expect(stdout).toMatch(/^not-recovered: total-loss: /m);
  expect(stdout).toMatch(/recovery time: .*\(RTO\) 90 s: met\n  data age: .*\(RPO\) /);
  expect(stdout).toMatch(/^ {2}failed:\n {4}- /m);
  expect(stdout).toMatch(/^report: .*index\.html$/m);
  expect(await readFile(join(directory, 'run.json'), 'utf8')).toContain('"verdict": "not-recovered"');
});

test('rebuilds one drill', async () => {
  const { exitCode, stdout } = await swarmDrill('report', await journalOf('one', asText(recoveredSample())));
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^recovered: total-loss: .*\nreport: .*report\.html$/);
});

test('reports a truncated and damaged journal as inconclusive, not as an error', async () => {
  const whole = asText(recoveredSample());
  const damaged = `${whole.slice(0, whole.length / 3)}\n{"event":"che\0\n`;
  const { exitCode, stdout } = await swarmDrill('report', await journalOf('damaged', damaged));
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^inconclusive: /);
});

test('exits with 64 for a journal of version 1, and says what to do', async () => {
  const text = asText(recoveredSample()).replace(`"journal":${JOURNAL_VERSION}`, '"journal":1');
  const { exitCode, stderr } = await swarmDrill('report', await journalOf('old', text));
  expect(exitCode).toBe(64);
  expect(stderr).toContain('the journal is in format 1, but this swarm-drill reads only formats 3 and 4');
  expect(stderr).toContain('Rebuild the report with that older release');
});

test('exits with 64 for a directory without a journal', async () => {
  const { exitCode, stderr } = await swarmDrill('report', directory);
  expect(exitCode).toBe(64);
  expect(stderr).toContain(`${directory}: no subdirectory contains a journal.jsonl`);
});

test.each([[[]], [['--merge']]])(
  'exits with 64 for a directory that does not exist, with %j',
  async (options) => {
    const missing = join(directory, 'missing');
    const { exitCode, stderr } = await swarmDrill('report', ...options, missing, '--reports', directory);
    expect(exitCode).toBe(64);
    expect(stderr).toContain(`${missing}: no such directory`);
    expect(await readdir(directory)).not.toContainEqual(expect.stringMatching(/^[^.]/));
  },
);

test('finishes a merge after the first Ctrl-C', async () => {
  const run = join(directory, 'run');
  await mkdir(join(run, 'one'), { recursive: true });
  await writeFile(join(run, 'one', 'journal.jsonl'), asText(recoveredSample()));
  const reports = join(directory, 'reports');
  await mkdir(reports);
  // The merge waits for the answer of its time-stamp authority, so it can't end before it gets the signal.
  await using authority = await HttpServer.start(() => {
    merging.kill('SIGINT');
    return { status: 503 };
  });
  const evidence = join(directory, 'evidence.yml');
  await writeFile(evidence, `time-stamp: { url: ${authority.url} }\n`);
  const key = join(directory, 'key.pem');
  await writeFile(key, createKeyPair().privatePem, { mode: 0o600 });
  const signed = ['--evidence', evidence, '--signing-key', key];
  const merging = execa(process.execPath, [MAIN, 'report', '--merge', run, '--reports', reports, ...signed], {
    cwd: ROOT,
    reject: false,
  });
  const { exitCode, stderr } = await merging;
  expect({ exitCode, stderr }).toEqual({
    exitCode: 0,
    stderr: expect.stringContaining('finishing the merge'),
  });
  expect(await readdir(join(reports, 'latest'))).toContain('evidence.sigstore.json');
  expect(await readFile(join(reports, 'ledger.jsonl'), 'utf8')).toContain('"event":"merge"');
});
