// Upgrades the record of a restore that 0.2.0 began. It has no identities, so all that this restore wrote counts as the user's data.
// 0.2.0 kept it in a volume with the name of the helper container, and set data aside without a journal of moves: see `Attempt.adopted`.
import { z } from 'zod';
import type { Attempt, Cleared, RestoreRecord } from '../../restorer/machine/record.ts';

const Stopped = z.object({
  id: z.string(),
  name: z.string(),
  service: z.string(),
  ran: z.boolean(),
  unnamed: z.record(z.string(), z.string()),
});

const Kept = z.object({ source: z.string(), to: z.string(), isDone: z.boolean() });
type Kept = z.infer<typeof Kept>;

const FirstVersion = z.object({
  version: z.literal(1),
  stage: z.string(),
  places: z.array(z.string()),
  homes: z.record(z.string(), z.string()),
  aside: z.object({ kept: z.array(Kept), stopped: z.array(Stopped) }).optional(),
  earlier: z.array(Kept),
});

/** Returns undefined for anything but such a record. @param endedAt as the id of an attempt */
export function upgradeRecord(
  stored: unknown,
  endedAt: string,
): Pick<RestoreRecord, 'homes' | 'attempts' | 'pending'> | undefined {
  const { data } = FirstVersion.safeParse(stored);
  if (!data) return undefined;
  const { places, homes, aside, earlier } = data;
  const rounds = [...splitRounds(earlier), ...(aside ? [aside.kept] : [])];
  const attempts = rounds.map((all, index): Attempt => {
    // A rename may have happened before it was recorded as done. A copy that was not compared has left its source untouched.
    const kept = all.filter(({ isDone, to }) => isDone || to.startsWith('/'));
    const containers = index === rounds.length - 1 ? (aside?.stopped ?? []) : [];
    const services = containers.flatMap(({ service }) => service || []);
    return {
      id: `${endedAt}-${index + 1}`,
      foundData: true,
      isPartial: false,
      stopped: services,
      replaced: services,
      containers,
      targets: [...new Set([...kept.map(({ source }) => source), ...places])].map(wholeTarget),
      adopted: Object.fromEntries(kept.map(({ source, to }) => [source, to])),
    };
  });
  return { homes, attempts, pending: data.stage === 'starting' ? [] : places };
}

/** 0.2.0 left nothing in place. */
const wholeTarget = (source: string): Cleared => ({
  source,
  isFile: false,
  isBeside: source.startsWith('/'),
  keep: [],
  committed: [],
  labels: {},
});

/** 0.2.0 kept one list for all earlier runs. A source that comes again begins the next run. */
function splitRounds(earlier: readonly Kept[]): Kept[][] {
  const rounds: Kept[][] = [];
  for (const one of earlier) {
    const last = rounds.at(-1);
    if (last?.every(({ source }) => source !== one.source)) last.push(one);
    else rounds.push([one]);
  }
  return rounds;
}
