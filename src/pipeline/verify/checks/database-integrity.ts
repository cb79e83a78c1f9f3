// A server starts with damaged files, and answers every query that avoids the damage. So its own checker reads all that was restored as files.
import type { CheckedTable, Integrity } from '../../../databases/common/integrity.ts';
import { runsSql, sqlServerOf } from '../../../databases/recognise.ts';
import { patientLimit } from '../../../drill/rto.ts';
import { type Check, notChecked, type Observation } from '../../../model/check.ts';
import { groupBy } from '../../../support/backports/backports.ts';
import { formatSeconds, monotonic, type Seconds } from '../../../support/clock.ts';
import { count } from '../../../support/count.ts';
import { whenServerIsUp } from '../application/when-server-is-up.ts';
import { readLives } from '../../deploy/lives.ts';
import { isPhysical, isTyped } from '../../../project/drill-file/load-target.ts';
import { findCopied } from './copied-databases.ts';
import { type CountedService, countedServices } from './counted-services.ts';
import type { RestoredStacks } from './restored.ts';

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
      name: `${name}: the database files are intact`,
      // A good backup may be too large for the budget, or its image may lack the checker.
      required: false,
      doesNotProve: 'that no row is missing, or that values are unchanged in pages without checksums',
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
  { checker, tables: all, excluded, limitedTo }: Integrity,
  budget: Seconds,
): Observation {
  const tables = all.filter(({ isSystem, problem }) => !isSystem || problem?.is === 'damaged');
  const open = all.filter(({ problem }) => problem?.is === 'unchecked');
  const gaps = [...groupBy(open, ({ problem }) => problem?.reason)].map(([reason, some]) => ({
    what: `${nameTables(some)} (${reason})`,
    count: some.length,
  }));
  const compared = tables.filter(({ problem }) => problem?.is !== 'unchecked').length;
  const differences = tables.flatMap(({ name, problem }) =>
    problem?.is === 'damaged' ? `${subject}: table ${name} is damaged: ${problem.reason}` : [],
  );
  if (differences.length > 0) {
    const more = differences.length > 1 ? ` (and ${count(differences.length - 1, 'more table')})` : '';
    return { compared, differences, detail: `${differences[0]}${more}`, excluded: [...excluded, ...gaps] };
  }
  const visible = limitedTo === undefined ? '' : ` that account ${limitedTo} can see`;
  if (tables.length === 0) return notChecked(`the database has no tables${visible}`);
  const detail = `${checker} checked ${compared} of ${count(tables.length, 'table')}${visible} within a budget of ${formatSeconds(budget)}`;
  if (gaps.length === 0) return { compared, differences, detail, excluded };
  const text = `${detail}; not fully checked: ${gaps.map(({ what }) => what).join('; ')}`;
  return { unproven: text, findings: [{ text: `${subject}: ${text}`, is: 'remark' }] };
}

const NAMED = 3;

function nameTables(tables: readonly CheckedTable[]): string {
  const names = tables.flatMap(({ name, isSystem }) => (isSystem ? [] : name));
  if (names.length === 0) return 'system catalogs';
  return `${names.slice(0, NAMED).join(', ')}${names.length > NAMED ? ` and ${names.length - NAMED} more` : ''}`;
}
