// Validates the result of a check's `observe` function. Untyped code can return nonsense, such as the NaN of
// `Number('no rows')`. An invalid result is unproven, and the reason names the invalid value.
import type { Observation } from '../model/check.ts';
import { reasonOf } from '../support/errors.ts';
import { describeValue } from './describe-value.ts';

type Fields = Readonly<Record<string, unknown>>;

/** @param returned should be an `Observation`, but may be anything */
export function readObservation(returned: unknown): Observation {
  if (!isObject(returned))
    return {
      unproven: `its \`observe\` returned ${describeValue(returned)} (expected { compared, differences })`,
    };
  if ('unproven' in returned) {
    // A mistake in `excluded` must not replace the reason.
    const { excluded, ...rest } = returned;
    const [mistake] = mistakesInCounts('excluded', excluded, ['count']);
    return { ...(mistake === undefined ? returned : rest), unproven: readReason(returned['unproven']) };
  }
  const [mistake] = mistakesIn(returned);
  if (mistake !== undefined) return { unproven: mistake };
  const { detail, differences } = returned;
  return {
    ...(returned as unknown as Extract<Observation, { readonly compared: number }>),
    differences: (differences as readonly unknown[]).map(toText),
    ...(detail !== undefined && { detail: toText(detail) }),
  };
}

function readReason(reason: unknown): string {
  if (reason instanceof Error) return reasonOf(reason);
  return typeof reason === 'string' && reason.trim() !== '' ? reason : 'it gives no reason';
}

function* mistakesIn({ compared, differences, mismatched, excluded, aspects }: Fields): Generator<string> {
  // 0 is valid: together with differences, it means that everything is missing.
  if (!isCount(compared)) yield expected('a whole number above 0', '`compared`', compared);
  if (!Array.isArray(differences)) yield expected('a list', '`differences`', differences);
  else
    for (const difference of differences as unknown[])
      if (!isDifference(difference)) yield expected('a sentence', 'one of `differences`', difference);
  if (mismatched !== undefined && !isCount(mismatched))
    yield expected('a whole number', '`mismatched`', mismatched);
  yield* mistakesInCounts('excluded', excluded, ['count']);
  yield* mistakesInCounts('aspects', aspects, ['compared', 'mismatched']);
}

/** @param list objects that must have these counts; it is optional */
function* mistakesInCounts(field: string, list: unknown, counts: readonly string[]): Generator<string> {
  if (list === undefined) return;
  if (!Array.isArray(list)) yield expected('a list', `\`${field}\``, list);
  else
    for (const entry of list as unknown[])
      for (const count of counts) {
        const value = isObject(entry) ? entry[count] : entry;
        if (!isCount(value)) yield expected('a whole number', `\`${count}\` of \`${field}\``, value);
      }
}

const expected = (what: string, field: string, value: unknown): string =>
  `expected ${what} as ${field}, got ${describeValue(value)}`;

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0;
const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !('then' in value);

/**
 * Whether the value can describe a difference. A number may be the id of a row, but `false` and NaN come from
 * a bug.
 */
const isDifference = (difference: unknown): boolean =>
  typeof difference === 'string' ||
  (typeof difference === 'number' && !Number.isNaN(difference)) ||
  typeof difference === 'bigint' ||
  Array.isArray(difference) ||
  isObject(difference);

function toText(value: unknown): string {
  if (value instanceof Error) return reasonOf(value);
  return typeof value === 'string' ? value : describeValue(value);
}
