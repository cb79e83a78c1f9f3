// Recognises known Docker delays in an engine's log, with their duration and the upstream issue.
import { roundToThousandths } from '../support/clock.ts';

/** A known cause of a delay, found in a node's log. Times are in seconds since the drill began. */
export interface KnownCause {
  readonly node: string;
  readonly name: string;
  /** The URL of the upstream issue. */
  readonly link: string;
  readonly from: number;
  readonly to: number;
}

interface Pattern {
  /** `$1` stands for the first group of `line`. */
  readonly name: string;
  readonly link: string;
  readonly line: RegExp;
  /** A later line of the same log that ends the wait. Default: the line itself is its end. */
  readonly until?: RegExp;
  /**
   * The most seconds that the wait began before the line, or the group of `line` that has them. Default: it
   * begins with the line.
   */
  readonly before?: number | '$1';
}

/** Raft waits for 10 to 20 ticks of one second before it asks for an election. */
const ELECTION_TIMEOUT = 20;
/** NetworkDB's timeout for the answer of a peer, in seconds. */
const BULK_SYNC_LIMIT = 30;
/** The engine's timeout for the answer of a registry, in seconds. */
const REGISTRY_LIMIT = 15;

const PATTERNS: readonly Pattern[] = [
  {
    name: "raft's election time-out: it could not elect at once, since membership changes were not applied yet",
    link: 'https://github.com/moby/moby/issues/24077',
    line: /cannot campaign at term \d+ since there are still \d+ pending configuration changes/,
    until: /became leader at term/,
  },
  {
    name: "raft's election time-out: the managers waited for a leader that was gone",
    link: 'https://github.com/moby/swarmkit/issues/2549',
    line: /raft\.node: \S+ lost leader/,
    before: ELECTION_TIMEOUT,
    until: /raft\.node: \S+ elected leader/,
  },
  {
    name: `bulk sync of an overlay network: peer $1 did not answer within ${BULK_SYNC_LIMIT} s`,
    link: 'https://github.com/moby/moby/issues/47396',
    line: /Bulk sync to node (\S+) timed out/,
    before: BULK_SYNC_LIMIT,
  },
  {
    name: 'stop grace period: a container ignored its stop signal for $1 s',
    link: 'https://github.com/moby/moby/issues/18758',
    line: /Container (?:\w+ )?failed to exit within (\d+) ?s(?:econds)? of signal \d+ - using the force/,
    before: '$1',
  },
  {
    name: 'an image was looked up at a registry that did not answer',
    link: 'https://github.com/moby/moby/issues/23909',
    line: /(?:Attempting next endpoint for|Not continuing with) pull after error/,
    before: REGISTRY_LIMIT,
  },
];

/** A wait that is not over after this time has another cause. In seconds. */
const LONGEST = 60;

/**
 * Returns the known causes in a log. Overlapping occurrences of a cause are merged.
 * @param toDrillTime turns a UTC time in milliseconds since 1970 into seconds since the drill began
 */
export function findKnownCauses(
  node: string,
  log: string,
  toDrillTime: (utc: number) => number,
): KnownCause[] {
  const lines = log.split('\n').map((text) => ({ text, t: timeOf(text) }));
  return PATTERNS.flatMap(({ name, link, line, until, before = 0 }) => {
    const causes: KnownCause[] = [];
    lines.forEach(({ text, t }, index) => {
      const match = line.exec(text);
      if (!match || t === undefined) return;
      const seen = toDrillTime(t);
      const end =
        until && lines.slice(index).find((later) => later.t !== undefined && until.test(later.text))?.t;
      if (until && end === undefined) return;
      const to = end === undefined ? seen : toDrillTime(end);
      if (to - seen > LONGEST) return;
      const from = roundToThousandths(seen - Number(before === '$1' ? match[1] : before));
      const last = causes.at(-1);
      if (last && last.to >= from) causes[causes.length - 1] = { ...last, to: Math.max(last.to, to) };
      else causes.push({ node, name: name.replace('$1', match[1] ?? ''), link, from: Math.max(0, from), to });
    });
    return causes;
  });
}

/** Returns the time of a line of an engine's log, in milliseconds since 1970. */
function timeOf(line: string): number | undefined {
  const [, text] = /^time="([^"]+)"/.exec(line) ?? [];
  const time = text === undefined ? Number.NaN : Date.parse(text);
  return Number.isNaN(time) ? undefined : time;
}
