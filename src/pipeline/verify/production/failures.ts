// What `swarm-drill manifest` failed to record was not compared, so the drill is inconclusive until somebody accepts that.
import type { Finding as Worded } from '../../../model/finding.ts';
import { sha256 } from '../../../support/sha256.ts';
import type { Finding, Judged, Past } from '../application/findings.ts';

const FAILED = 'failed';

/** An acceptance covers the same part with the same reason, and ends with the first manifest that has the part. */
export function judgeFailures(
  failures: readonly Worded[],
  { usual, settle }: Pick<Past, 'usual' | 'settle'>,
): Required<Pick<Judged, 'findings' | 'usual' | 'sound'>> {
  const byThing = new Map(failures.map((one) => [thingOf(one), one]));
  return {
    findings: [...byThing].map(([thing, one]): Finding => settle({ ...one, thing, is: 'doubt', number: 1 })),
    usual: Object.fromEntries([...byThing.keys()].map((thing) => [thing, FAILED])),
    sound: Object.keys(usual).filter((thing) => usual[thing] === FAILED && !byThing.has(thing)),
  };
}

const thingOf = ({ code, subject, params }: Worded): string =>
  `${subject}@${sha256(`${code} ${JSON.stringify(params['reason'])}`).slice(0, 8)}`;
