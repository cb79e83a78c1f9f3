// Which findings of a run people have closed. Each is about one drill.
import { nameClosedDrills } from '../../../formats/runs/ledger.ts';

interface Judged {
  readonly drill: string;
  readonly verdict: string;
}

/**
 * @param closings the drill that each statement is about, if the ledger names it
 * @param drills of the run. An inconclusive one is no finding, and a person can still say why it was, and when it recovered
 */
export function listClosed(closings: readonly (string | undefined)[], drills: readonly Judged[]): string[] {
  const failed = failedIn(drills);
  const closed = nameClosedDrills(closings, failed);
  const inconclusive = drills.flatMap(({ drill, verdict }) => (verdict === 'inconclusive' ? drill : []));
  return [...failed, ...inconclusive].filter((drill) => closed.includes(drill));
}

export const failedIn = (drills: readonly Judged[] = []): string[] =>
  drills.filter(({ verdict }) => verdict === 'not-recovered').map(({ drill }) => drill);
