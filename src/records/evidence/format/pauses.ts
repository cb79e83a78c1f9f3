// Times in which drills need not recover: a machine that was down, a drill that was retired. People write them into evidence.yml, before or
// afterwards. The clock of `frequency` stands still in them.

const DAY_MS = 86_400_000;

export interface Pause {
  /** Without one, the pause is for all drills. */
  readonly drill?: string | undefined;
  /** First and last day, UTC. Without a last one, the drill is retired. */
  readonly from: string;
  readonly until?: string | undefined;
}

/** Returns the pauses of a drill in ms since 1970, in order and without overlap. @param drill null for the pauses of all drills */
function listPauses(pauses: readonly Pause[], drill: string | null): [number, number][] {
  const own = pauses
    .filter((pause) => pause.drill === undefined || pause.drill === drill)
    .map(({ from, until }): [number, number] => [
      Date.parse(from),
      until === undefined ? Infinity : Date.parse(until) + DAY_MS,
    ])
    .sort(([a], [b]) => a - b);
  const joined: [number, number][] = [];
  for (const [from, to] of own) {
    const last = joined.at(-1);
    if (last && from <= last[1]) last[1] = Math.max(last[1], to);
    else joined.push([from, to]);
  }
  return joined;
}

/** Returns how many ms of the time between `from` and `to` count against a drill: those of its pauses don't. */
export function countedTime(
  pauses: readonly Pause[],
  drill: string | null,
  { from, to }: Readonly<Record<'from' | 'to', number>>,
): number {
  const paused = listPauses(pauses, drill).map(([begin, end]) =>
    Math.max(0, Math.min(to, end) - Math.max(from, begin)),
  );
  return to - from - paused.reduce((sum, time) => sum + time, 0);
}

/** Returns when so many ms count since `from`; Infinity if the drill is retired before. */
export function endOfCounted(pauses: readonly Pause[], drill: string, from: number, ms: number): number {
  let end = from + ms;
  for (const [begin, next] of listPauses(pauses, drill))
    if (next > from && begin < end) end += next - Math.max(from, begin);
  return end;
}

export const isPaused = (pauses: readonly Pause[], drill: string | null, at: number): boolean =>
  listPauses(pauses, drill).some(([begin, end]) => begin <= at && at < end);

/** Says it next to the results, e.g. `wiki need not recover from 2026-12-24 to 2026-12-26: the machine moved (Cleo Chen)`. */
export function describePause(
  pause: Pause & { readonly reason: string; readonly 'accepted-by': string },
): string {
  const { drill = 'no drill', from, until, reason } = pause;
  const rule = pause.drill === undefined ? 'has to recover' : 'need not recover';
  const days =
    until === undefined ? `from ${from} on` : until === from ? `on ${from}` : `from ${from} to ${until}`;
  return `${drill} ${rule} ${days}: ${reason} (${pause['accepted-by']})`;
}
