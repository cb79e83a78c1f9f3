// Counts a server that started on restored files, or that a runbook has filled. All checks of a restore share one count.
import { runsSql } from '../../../databases/recognise.ts';
import type { Counted } from '../../../model/contents.ts';
import { OWN_SCHEMA } from '../../../model/own-writes.ts';
import { once } from '../../../support/once.ts';
import { whenServerIsUp } from '../application/when-server-is-up.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { countWhenReady } from '../../restore/load/count-service.ts';
import type { RestoredDatabases } from './database-pair.ts';

const counters = new WeakMap<RestoredDatabases, Map<string, () => Promise<Counted>>>();

/** @throws as `whenServerIsUp` and `countWhenReady` */
export function countRestored(restored: RestoredDatabases, service: ServiceFacts): Promise<Counted> {
  const byService = counters.get(restored) ?? new Map<string, () => Promise<Counted>>();
  const counter = byService.get(service.fullName) ?? once(() => count(restored, service));
  counters.set(restored, byService.set(service.fullName, counter));
  return counter();
}

async function count(
  { session, startedAt, runbook, drill, countedBefore }: RestoredDatabases,
  service: ServiceFacts,
): Promise<Counted> {
  const starting = { session, startedAt, isByRunbook: runbook !== undefined, rto: drill.rto };
  const counted =
    countedBefore?.get(service.fullName) ??
    (await whenServerIsUp(starting, service, () => countWhenReady(session, service)));
  if (counted instanceof Error) throw counted;
  if (!runsSql(service)) return counted;
  // A TypeScript drill has written to its own table by now.
  const tables = Object.entries(counted.amounts.tables ?? {}).filter(([name]) => !name.includes(OWN_SCHEMA));
  return { ...counted, amounts: { ...counted.amounts, tables: Object.fromEntries(tables) } };
}
