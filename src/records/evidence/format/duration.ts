// How often drills have to recover, as people write it in evidence.yml. Apart from its schema, so that `status` starts without the
// library of schemas.

/** A rule about all drills with a tag, or about one. */
type Rule = { readonly every: string } & ({ readonly tag: string } | { readonly drill: string });

/** A whole number with a unit: minutes, hours, days or weeks. */
export const DURATION = /^([1-9]\d*)(min|h|d|w)$/;
/** Also `90m`, as in a drill file. For how long evidence is kept, `12m` would be meant as months. */
export const INTERVAL = /^([1-9]\d*)(min|m|h|d|w)$/;
const UNITS: Readonly<Record<string, number>> = { min: 60, m: 60, h: 3600, d: 86_400, w: 604_800 };

/** Returns the seconds of a duration like `26h`. @throws RangeError for another text */
export function parseDuration(text: string): number {
  const [, count, unit] = INTERVAL.exec(text) ?? [];
  const seconds = UNITS[unit ?? ''];
  if (count === undefined || seconds === undefined)
    throw new RangeError(`expected a duration like 26h, 7d or 4w, got "${text}"`);
  return Number(count) * seconds;
}

/** Returns e.g. `tag nightly` or `drill total-loss`. */
export const nameOfRule = (rule: Rule): string => ('tag' in rule ? `tag ${rule.tag}` : `drill ${rule.drill}`);

/** Returns the names of the drills that a rule is about. @param known in which those with its tag are looked for */
export const drillsOfRule = (
  rule: Rule,
  known: readonly { readonly drill: string; readonly tags: readonly string[] }[],
): string[] =>
  'tag' in rule
    ? [...new Set(known.filter(({ tags }) => tags.includes(rule.tag)).map(({ drill }) => drill))]
    : [rule.drill];

/**
 * Returns each time between two recoveries that was longer than a rule allows, and how many were due in it.
 * @param times of the recoveries, between the start and the end of what is looked at: milliseconds since the epoch, in order
 * @param measure how much of a time counts, in ms
 */
export function findGaps(
  { every }: Rule,
  times: readonly number[],
  measure: (time: Readonly<Record<'from' | 'to', number>>) => number,
) {
  const allowed = parseDuration(every) * 1000;
  return times.slice(1).flatMap((to, index) => {
    const from = times[index] ?? to;
    const counted = measure({ from, to });
    return counted > allowed ? { from, to, due: Math.floor(counted / allowed) } : [];
  });
}
