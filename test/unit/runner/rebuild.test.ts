// Reports that are built after the run: what never ran must not make it look recovered.
import { mkdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { mergeAndSeal, rebuildRun } from '../../../src/runner/rebuild.ts';
import { readLedger } from '../../../src/records/history/ledger.ts';
import { parseSigningKey } from '../../../src/records/evidence/format/keys.ts';
import { named, SampleReports } from '../../support/evidence/signed-run.ts';
import { pin, pointOf, problemsOf } from '../../support/evidence/verified.ts';
import { recoveredSample } from '../../support/report/samples.ts';

const TOOLS = { key: undefined, facts: null, authority: undefined };

/** A run of two drills that was killed during the first one's cleanup, or earlier. */
async function killedRun(reports: SampleReports): Promise<string> {
  const { directory } = await reports.startRun({
    drills: [recoveredSample(), named(recoveredSample(), 'quorum-loss')],
  });
  await rm(join(directory, 'quorum-loss'), { recursive: true });
  return directory;
}

const unstarted = { name: 'quorum-loss', verdict: 'inconclusive' };

test('lists the drills that a killed run did not start as inconclusive', async () => {
  await using reports = await SampleReports.create();
  const run = await rebuildRun(await killedRun(reports), TOOLS, () => undefined);
  expect(run.drills).toMatchObject([{ name: 'total-loss', verdict: 'recovered' }, unstarted]);
  expect(run).toMatchObject({ verdict: 'inconclusive', exitCode: 2 });
});

test('lists them in a merged run, too', async () => {
  await using reports = await SampleReports.create();
  const target = join(reports.path, 'merged');
  await mkdir(target);
  const run = await mergeAndSeal([await killedRun(reports)], target, TOOLS, () => undefined);
  expect(run.drills).toMatchObject([{ name: 'total-loss', verdict: 'recovered' }, unstarted]);
});

test('a merged run is not sealed without the key of the others, and can be sealed with it later', async () => {
  await using reports = await SampleReports.create();
  await using machine = await SampleReports.create();
  await reports.addRun({ startedAt: '2026-11-22T02:15:07.120Z' });
  const shard = await machine.addRun({ key: reports.key });
  const merged = join(reports.path, 'merged');
  await mkdir(merged);
  const printed: string[] = [];
  const print = (text: string): void => void printed.push(text);
  const tools = { ...TOOLS, key: parseSigningKey(reports.key.privatePem, 'the key of the test') };
  expect(await mergeAndSeal([shard.directory], merged, TOOLS, print)).toMatchObject({
    verdict: 'recovered',
  });
  expect(printed).toEqual([expect.stringMatching(/not sealed yet[^]*report .* --signing-key <file>/)]);
  expect(await problemsOf(reports.path, await pin(reports))).toEqual([]);
  await rebuildRun(merged, tools, print);
  expect(await problemsOf(merged, await pin(reports))).toEqual([]);
  expect((await pointOf(1, merged, await pin(reports))).outcomes).toEqual(['passed']);
  const { entries } = await readLedger(reports.path);
  expect(entries.at(-1)).toMatchObject({ event: 'merge', of: [basename(shard.directory)] });
});
