// What the ledger keeps of each drill: enough for trends and status, so that those read one file and no reports.
import { usesFixtures } from '../../../pipeline/report/fixtures.ts';
import type { Run } from '../../../pipeline/report/schema.ts';
import { listExpected, namesOf } from './as-strict.ts';
import type { DrillResult } from './ledger.ts';

export function toDrillResults(run: Pick<Run, 'drills' | 'failures'>): DrillResult[] {
  const rows = run.failures.flatMap((one) => one.rows);
  return run.drills.map((report) => {
    const { actual, objectives, shard } = report;
    return {
      drill: report.name,
      verdict: report.verdict,
      reason: report.reason,
      failure: report.failureClass,
      tags: report.tags,
      method: rows.find(({ drill }) => drill === report.name)?.method ?? '',
      rta: actual.rtaSeconds,
      rto: objectives.rtoSeconds,
      rpa: actual.rpaSeconds,
      ...(actual.rpaIsLowerBound && { rpaIsLowerBound: true }),
      rpo: objectives.rpoSeconds,
      proven: actual.provenSeconds,
      total: report.totalSeconds,
      bytes: report.artifacts.reduce((sum, { bytes }) => sum + bytes, 0),
      lostWrites: actual.lostWrites,
      longestGap: report.availability?.longestGapSeconds ?? null,
      others: report.sideBySide?.duringRecovery ?? null,
      engine: report.environment?.nodeEngine ?? '',
      size: report.size,
      ...(usesFixtures(report) && { fixtures: true as const }),
      ...(report.stored?.earlier !== undefined && { earlier: true as const }),
      ...(report.stored?.inParts && { inParts: report.stored.inParts, parts: report.stored.parts ?? [] }),
      // The others of a stored backup are not made each night, and what only lists what is not compared goes when all is.
      expected: report.stored
        ? listExpected(report.checks)
        : namesOf(report.checks.filter(({ doesNotProve }) => doesNotProve !== '')),
      shard: shard ? `${shard.index}/${shard.of}` : null,
    };
  });
}
