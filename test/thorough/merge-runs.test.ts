// The shards of a run, merged as a CI pipeline does, and then verified: without the machines that ran them.
import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { JournalEvent } from '../../src/drill/events.ts';
import { createKeyPair } from '../../src/records/evidence/format/keys.ts';
import { named, SampleReports } from '../support/evidence/signed-run.ts';
import { writeKey } from '../support/evidence/verified.ts';
import { type ProgramResult, swarmDrill } from '../support/program.ts';
import { recoveredSample } from '../support/report/samples.ts';

const facts = `exclusions: [{ object: registry logins, reason: none in use, accepted-by: Ada, until: 2027-06-01 }]\n`;
const selection = ['first', 'second', 'third'];

/** The journal of a drill in one of three shards. */
const inShard = (index: number): JournalEvent[] =>
  named(recoveredSample(), selection[index - 1] ?? '').map((event) =>
    event.event === 'plan' ? { ...event, shard: { index, of: 3, selection } } : event,
  );

let machines: SampleReports[];
let shards: string[];
let target: SampleReports;
beforeEach(async () => {
  target = await SampleReports.create();
  machines = await Promise.all(selection.map(() => SampleReports.create()));
  shards = [];
  // All start in the same second, so that their runs have the same name.
  for (const [index, machine] of machines.entries())
    shards.push((await machine.addRun({ key: target.key, facts, drills: [inShard(index + 1)] })).directory);
});
afterEach(async () => {
  for (const reports of [target, ...machines]) await reports[Symbol.asyncDispose]();
});

async function merge(...directories: string[]): Promise<ProgramResult> {
  const key = join(target.path, '..', 'night.pem');
  await writeFile(key, target.key.privatePem, { mode: 0o600 });
  return swarmDrill('report', '--merge', ...directories, '--reports', target.path, '--signing-key', key);
}

/** Verifies after the machines are gone. */
async function verify(...args: string[]): Promise<ProgramResult> {
  for (const machine of machines) await rm(machine.path, { recursive: true, force: true });
  return swarmDrill('verify', target.path, '--key', await writeKey(target, target.key), ...args);
}

test('verifies a merged run with the plans and signatures of its shards', async () => {
  const merged = await merge(...shards);
  expect(merged.exitCode, merged.stderr).toBe(0);
  const { exitCode, stdout } = await verify();
  expect(exitCode, stdout).toBe(0);
  expect(stdout).toMatch(/^ 6 {2}passed /m);
  // The exclusion is in the plans of the shards.
  expect(stdout).toMatch(/^ 9 {2}passed /m);
});

test('finds a journal that was changed between a shard and the merge', async () => {
  const journal = join(shards[1] ?? '', 'second/journal.jsonl');
  await writeFile(journal, (await readFile(journal, 'utf8')).replace('"compared":', '"compared":1'));
  await merge(...shards);
  const { exitCode, stdout } = await verify();
  expect(exitCode).toBe(1);
  expect(stdout).toContain('second/journal.jsonl: not the file that the merged run signed');
});

test('finds a shard that another key signed', async () => {
  const stranger = await machines[2]?.addRun({
    key: createKeyPair(),
    facts,
    drills: [inShard(3)],
    startedAt: '2026-11-24T02:15:07.120Z',
  });
  await merge(...shards.slice(0, 2), stranger?.directory ?? '');
  const { exitCode, stdout } = await verify();
  expect(exitCode).toBe(1);
  expect(stdout).toContain('merged-runs/3/evidence.sigstore.json: signed with another key');
});

test('accepts the evidence of a merge in which a shard is missing: the run is inconclusive', async () => {
  const merged = await merge(...shards.slice(0, 2));
  expect(merged.exitCode).toBe(2);
  const { exitCode, stdout } = await verify();
  expect(exitCode, stdout).toBe(0);
});

test('verifies a merged run whose reports were built again in a new run', async () => {
  await merge(...shards);
  const [first = ''] = (await readdir(target.path)).filter((name) => /^\d{4}-/.test(name));
  const copy = join(target.path, '..', 'copy');
  await cp(join(target.path, first), copy, { recursive: true });
  const merged = await merge(copy);
  expect(merged.exitCode, merged.stderr).toBe(0);
  const { exitCode, stdout } = await verify();
  expect(exitCode, stdout).toBe(0);
});
