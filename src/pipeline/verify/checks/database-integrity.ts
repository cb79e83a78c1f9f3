// A server starts with damaged files, and answers every query that avoids the damage. So its own checker reads all that was restored as files.
import type { CheckedTable, Integrity } from '../../../databases/common/integrity.ts';
import { found as foundInTables } from '../../../databases/common/wording/integrity.ts';
import { runsSql, sqlServerOf } from '../../../databases/recognise.ts';
import { patientLimit } from '../../../drill/rto.ts';
import type { Check, Observation } from '../../../model/check.ts';
import type { Finding } from '../../../model/finding.ts';
import { notChecked, observed, unproven } from '../../../model/observation.ts';
import { monotonic, type Seconds } from '../../../support/clock.ts';
import { whenServerIsUp } from '../application/when-server-is-up.ts';
import { readLives } from '../../deploy/lives.ts';
import { isPhysical, isTyped } from '../../../project/drill-file/load-target.ts';
import { findCopied } from './copied-databases.ts';
import { type CountedService, countedServices } from './counted-services.ts';
import type { RestoredStacks } from './restored.ts';
import {
  describeIncomplete,
  describeProgress,
  DOES_NOT_PROVE,
  found,
  nameCheck,
  summariseDamage,
} from './wording/database-integrity.ts';

/** Returns a check for each server. The checkers write, so they are only for the lab. */
export function databasesAreIntact(restored: RestoredStacks): Check[] {
  const { session, startedAt, runbook, drill } = restored;
  const starting = { session, isByRunbook: runbook !== undefined, rto: drill.rto };
  const budget = patientLimit(drill.rto);
  return findRestoredAsFiles(restored).flatMap(({ name, service }) => {
    if (!runsSql(service)) return [];
    return {
      kind: 'database-intact',
      subject: name,
      name: nameCheck(name),
      // A good backup may be too large for the budget, or its image may lack the checker.
      required: false,
      doesNotProve: DOES_NOT_PROVE,
      covers: [],
      async observe() {
        const { checkIntegrity } = sqlServerOf(service.database);
        const ref = { swarm: session.swarm, service: service.fullName };
        // MySQL aborts if an earlier check reads a damaged page. It needs time to restart before the checker can name the table.
        const { ends } = await readLives(session.swarm, service.fullName);
        const since = ends > 0 ? monotonic() : startedAt;
        const integrity = await whenServerIsUp({ ...starting, startedAt: since }, service, () =>
          checkIntegrity(ref, monotonic() + budget),
        );
        return judgeIntegrity(name, integrity, budget);
      },
    };
  });
}

/** A runbook may have restored any server as files. So may a command that runs while the server is stopped. */
function findRestoredAsFiles(restored: RestoredStacks): CountedService[] {
  if (restored.runbook) return countedServices(restored);
  const physical = restored.targets.flatMap((target) =>
    target.kind === 'load' && (isPhysical(target) || (isTyped(target.by) && target.by.stopped)) ? target : [],
  );
  return [...physical, ...findCopied(restored)].filter(
    ({ service }, index, all) => all.findIndex((one) => one.service.fullName === service.fullName) === index,
  );
}

/** Fails for any damage, and passes only if every table was checked in full. */
export function judgeIntegrity(
  subject: string,
  { checker, tables: all, excluded, limitedTo: account }: Integrity,
  budget: Seconds,
): Observation {
  const tables = all.filter(({ isSystem, problem }) => !isSystem || problem?.is === 'damaged');
  const gaps = findGaps(all);
  const remarks = gaps.map(({ finding }) => finding);
  const compared = tables.filter(({ problem }) => problem?.is !== 'unchecked').length;
  const differences = tables.flatMap(({ name: table, problem }) =>
    problem?.is === 'damaged' ? foundInTables(problem.code, { subject, table, ...problem.params }) : [],
  );
  const [first] = differences;
  if (first) {
    const detail = summariseDamage(first.text, differences.length - 1);
    const skipped = gaps.map(({ finding, count }) => ({ what: finding.text, count }));
    return observed({ compared, differences, detail, excluded: [...excluded, ...skipped], remarks });
  }
  if (tables.length === 0) return notChecked(found('integrity-no-tables', { account }));
  const progress = {
    checker,
    checkedTables: compared,
    tables: tables.length,
    account,
    budgetSeconds: budget,
  };
  if (gaps.length === 0)
    return observed({ compared, differences, detail: describeProgress(progress), excluded });
  const incomplete = { ...progress, unchecked: remarks.map(({ text }) => text) };
  return unproven(remarks, {
    detail: { text: describeIncomplete(incomplete) },
    findings: [{ ...found('integrity-check-incomplete', { subject, ...incomplete }), is: 'remark' }],
  });
}

const NAMED = 3;

/** Returns a finding for each reason why tables were not checked in full, with the number of these tables. */
function findGaps(all: readonly CheckedTable[]): { readonly finding: Finding; readonly count: number }[] {
  const open = all.flatMap(({ problem, ...table }) =>
    problem?.is === 'unchecked' ? { ...table, problem } : [],
  );
  return [...Map.groupBy(open, ({ problem }) => JSON.stringify(problem)).values()].flatMap((some) => {
    const [first] = some;
    if (!first) return [];
    const names = some.flatMap(({ name, isSystem }) => (isSystem ? [] : name));
    const named = { tables: names.slice(0, NAMED), more: Math.max(0, names.length - NAMED) };
    const { code, params } = first.problem;
    return { finding: foundInTables(code, { ...named, ...params }), count: some.length };
  });
}
