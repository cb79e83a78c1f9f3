// What `swarm-drill manifest` failed to record was not compared, so the drill is inconclusive until somebody accepts that.
import type { Finding as Worded } from '../../../model/finding.ts';
import { sha256 } from '../../../support/sha256.ts';
import type { Finding } from '../application/findings.ts';

/** Returns each failure once. An acceptance covers only the same part with the same reason. */
export const toDoubts = (failures: readonly Worded[]): Finding[] =>
  [...new Map(failures.map((one) => [thingOf(one), one]))].map(([thing, one]) => ({
    ...one,
    thing,
    is: 'doubt',
    number: 1,
  }));

const thingOf = ({ code, subject, params }: Worded): string =>
  `${subject}@${sha256(`${code} ${JSON.stringify(params['reason'])}`).slice(0, 8)}`;
