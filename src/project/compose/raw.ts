// Reads values of unknown shape: what is missing or has another shape is empty.

export type Fields = Readonly<Record<string, unknown>>;

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const fieldsOf = (value: unknown): Fields => (isFields(value) ? value : {});

export const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

export const textOf = (value: unknown): string =>
  typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';

/** Returns a mapping, or a list of `NAME=value`; a name without a value has null. */
export function pairsOf(value: unknown): Readonly<Record<string, string | null>> {
  if (isFields(value))
    return Object.fromEntries(
      Object.entries(value).map(([name, one]) => [name, one === null ? null : textOf(one)]),
    );
  return Object.fromEntries(listOf(value).map((one) => pairOf(textOf(one))));
}

/** As `pairsOf`; a name without a value has an empty one. */
export const textsOf = (value: unknown): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(pairsOf(value)).map(([name, one]) => [name, one ?? '']));

export function pairOf(text: string): [string, string | null] {
  const end = text.indexOf('=');
  return end < 0 ? [text, null] : [text.slice(0, end), text.slice(end + 1)];
}

/** Returns the words of a command that is written as a text or as a list. */
export const commandOf = (value: unknown): string =>
  Array.isArray(value) ? value.map(textOf).join(' ') : textOf(value);
