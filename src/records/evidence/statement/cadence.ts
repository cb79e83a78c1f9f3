// What the runs before this one say: when the drills last recovered against how often they have to, and which runs never ended.
import { findDeclared } from '../../history/declared.ts';
import { collectDrills } from '../../history/drill-history.ts';
import type { History } from '../../history/history.ts';
import { judgeAge, rulesFor } from '../../history/recovery-age.ts';
import { PROJECT } from '../../../support/project.ts';
import { nameOfRule } from '../format/duration.ts';
import type { EvidenceFacts } from '../format/facts.ts';
import type { LedgerEntry } from '../format/ledger.ts';

/** Says what `status` said when this run started, from the runs in the ledger: others have no evidence. @param startedAt of this run, UTC */
export function measureCadence(
  { frequency = [], pauses }: Pick<EvidenceFacts, 'frequency' | 'pauses'>,
  history: History,
  startedAt: string,
) {
  const runs = () =>
    history.runs().filter((run) => run.inLedger && (run.endedAt ?? run.startedAt) < startedAt);
  const drills = collectDrills({ ...history, runs }, 1);
  const isDeclared = findDeclared(PROJECT, history);
  return frequency.map((rule) => {
    const [oldest] = drills
      .filter(({ drill, last }) => last && rulesFor(drill, last.result.tags, [rule]).length > 0)
      .filter(({ drill }) => 'drill' in rule || isDeclared(drill))
      .map((one) => ({ ...one, ...judgeAge(one, [rule], startedAt, pauses) }))
      .sort((a, b) => (b.ageSeconds ?? Infinity) - (a.ageSeconds ?? Infinity) || 0);
    return {
      of: nameOfRule(rule),
      every: rule.every,
      drill: oldest?.drill ?? null,
      previous: oldest?.recoveries[0]?.run.startedAt ?? null,
      ageSeconds: oldest?.ageSeconds ?? null,
      overdue: oldest?.overdue ?? null,
    };
  });
}

/** Returns the runs that started and have no end. @param own run that is about to end */
export function findAborted(entries: readonly LedgerEntry[], own: string) {
  const ended = new Set(entries.filter(({ event }) => event !== 'start').map(({ run }) => run));
  return entries
    .filter(({ event, run }) => event === 'start' && run !== own && !ended.has(run))
    .map(({ run, directory, at }) => ({ run, directory, at }));
}
