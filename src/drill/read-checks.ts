// Validates the checks that a drill returned. An invalid check is reported as unproven, and the others still run.
import type { Check } from '../model/check.ts';
import { describeValue } from './describe-value.ts';

/** @param returned by the drill's `verify` or `outage`; it may be anything if the type check was skipped */
export function readChecks(returned: unknown): Check[] {
  if (!isList(returned))
    return [invalidCheck('the checks', `expected a list of checks, got ${describeValue(returned)}`)];
  return [...returned].map((check, index) => readCheck(check, index + 1));
}

/** Accepts any iterable, such as a generator. */
const isList = (value: unknown): value is Iterable<unknown> =>
  typeof value === 'object' && value !== null && Symbol.iterator in value;

function readCheck(check: unknown, position: number): Check {
  const numbered = `check ${position} of the drill`;
  if (typeof check !== 'object' || check === null || Array.isArray(check))
    return invalidCheck(numbered, `expected a check, got ${describeValue(check)}`);
  const { name, required, observe, covers, doesNotProve } = check as Partial<Record<keyof Check, unknown>>;
  if (typeof name !== 'string' || name.trim() === '')
    return invalidCheck(numbered, `expected a text as its \`name\`, got ${describeValue(name)}`);
  if (typeof observe !== 'function')
    return invalidCheck(name, `expected a function as its \`observe\`, got ${describeValue(observe)}`);
  const known = check as Check;
  if (typeof required === 'boolean' && Array.isArray(covers) && typeof doesNotProve === 'string')
    return known;
  // These fields don't affect what the check observes, so invalid values get defaults.
  return {
    ...known,
    name,
    required: Boolean(required),
    covers: Array.isArray(covers) ? (covers as Check['covers']) : [],
    doesNotProve: typeof doesNotProve === 'string' ? doesNotProve : 'its author does not say',
    observe: (situation) => known.observe(situation),
  };
}

/** It is required, because there is no way to know whether the intended check was optional. */
const invalidCheck = (name: string, reason: string): Check => ({
  name,
  required: true,
  covers: [],
  doesNotProve: 'anything',
  observe: async () => ({ unproven: reason }),
});
