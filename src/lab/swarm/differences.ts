// Compares what engines return: specs of services, networks, secrets and configs. Lists are ordered, except those in SETS: the order of a
// command, of DNS servers or of lines in /etc/hosts matters to a task.
import { defaultAt } from './service/service-spec.ts';

/** Lists without an order. Some clients sort them, and `docker service update` appends to them. */
const SETS = new Set([
  'Aliases',
  'CapabilityAdd',
  'CapabilityDrop',
  'Configs',
  'Constraints',
  'GenericResources',
  'Groups',
  'Mounts',
  'Networks',
  'Platforms',
  'Ports',
  'Secrets',
  'Ulimits',
]);

/**
 * Fields with free text. Any of it may contain a password (a URL, an option of a share, a hash in a label), so values are compared but
 * never shown.
 */
const OWN_TEXT = new Set(['Args', 'Command', 'Data', 'DriverOpts', 'Env', 'Labels', 'Options', 'Test']);
/** Docker's own names in these fields, whose values hold no secrets. */
const KNOWN = /^(com\.docker\..*|type|max-size|max-file)$/;

/**
 * Describes each field that differs: `.path: was before, is after`. Missing and null are equal. Where one side of a service leaves a field
 * out, the engine's default is shown. Values that may be secret are `…`.
 */
export const listDifferences = (before: unknown, after: unknown): string[] =>
  differencesAt([], before, after).map(({ field, difference }) => `${field}: ${difference}`);

export type FieldDifference = {
  /** Such as `.Mode.Replicated`; empty if the values are no objects. */
  readonly field: string;
  /** Such as `was 1, is 2`. */
  readonly difference: string;
};

function differencesAt(path: readonly string[], before: unknown, after: unknown): FieldDifference[] {
  if (isObject(before) && isObject(after))
    return [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((key) =>
      differencesAt([...path, key], before[key], after[key]),
    );
  const field = path.at(-1) ?? '';
  const [was, is] = [toStableText(before, field), toStableText(after, field)];
  if (was === is) return [];
  const place = path.map((key) => `.${key}`).join('');
  const changes = compareByName(field, before, after);
  const more = changes.length > MOST_NAMES ? [`and ${changes.length - MOST_NAMES} more`] : [];
  if (changes.length > 0)
    return [{ field: place, difference: [...changes.slice(0, MOST_NAMES), ...more].join('; ') }];
  const own = path.reduce(ownTextIn, undefined);
  const show = (side: unknown, other?: string): string =>
    toStableText(withoutOwnText(side ?? defaultAt(path.join('.')), own, other), field);
  const [one, other] = [show(before), show(after, was === 'nothing' ? undefined : was)];
  const from = Math.max(0, firstDifference(one, other) - CONTEXT);
  const then = one === other ? 'the same in another order' : shorten(other, from);
  return [{ field: place, difference: `was ${shorten(one, from)}, is ${then}` }];
}

const MOST_NAMES = 5;

/** The field that names an item, for lists whose items are objects. */
const NAME_FIELDS = new Map([
  ['Configs', 'ConfigName'],
  ['Networks', 'Target'],
  ['Secrets', 'SecretName'],
]);

/** Returns the items of a list by their names; undefined unless each has a name of its own. */
function byName(field: string, list: unknown): Map<string, unknown> | undefined {
  const key = NAME_FIELDS.get(field);
  if (!Array.isArray(list) || (key === undefined && field !== 'Env')) return undefined;
  const named = new Map<string, unknown>();
  for (const item of list as unknown[]) {
    const name = key === undefined ? String(item).split('=', 1)[0] : isObject(item) ? item[key] : item;
    if (typeof name !== 'string' || named.has(name)) return undefined;
    named.set(name, item);
  }
  return named;
}

/** Says which variables, networks, secrets or configs differ, without their values. Returns nothing if that does not tell the whole difference. */
function compareByName(field: string, before: unknown, after: unknown): string[] {
  const [was, is] = [byName(field, before), byName(field, after)];
  if (!was || !is) return [];
  const changed = [...was.keys()].filter(
    (name) => is.has(name) && toStableText(was.get(name)) !== toStableText(is.get(name)),
  );
  if (changed.length > 0 && field !== 'Env') return [];
  return [
    ...[...was.keys()].filter((name) => !is.has(name)).map((name) => `${JSON.stringify(name)} is missing`),
    ...[...is.keys()].filter((name) => !was.has(name)).map((name) => `${JSON.stringify(name)} is new`),
    ...changed.map((name) => `the value of ${JSON.stringify(name)} has changed`),
  ];
}

/** @returns the free-text field that the value of `key` belongs to, if any; `outer` is that of the object around it */
const ownTextIn = (outer: string | undefined, key: string): string | undefined =>
  KNOWN.test(key) ? undefined : (outer ?? (OWN_TEXT.has(key) ? key : undefined));

/**
 * Replaces free text with `…`.
 * @param own the free-text field that the value is in, if any
 * @param before the other side: values that it lacks are marked as changed
 */
function withoutOwnText(value: unknown, own: string | undefined, before?: string): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutOwnText(item, own, before));
  if (isObject(value))
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [key, withoutOwnText(inner, ownTextIn(own, key), before)]),
    );
  if (own === undefined || typeof value !== 'string') return value;
  const [name = ''] = (own === 'Env' ? /^[^=]*=?/ : /^--[a-z-]+=?/).exec(value) ?? [];
  if (name === value) return value;
  return `${name}…${before?.includes(JSON.stringify(value)) === false ? ' (changed)' : ''}`;
}

/** Returns equal texts for equal values. @param field name of the property that holds the value */
export function toStableText(value: unknown, field = ''): string {
  if (value === undefined || value === null) return 'nothing';
  if (Array.isArray(value)) {
    const items = value.map((item) => toStableText(item));
    return `[${(isSet(field, value) ? items.sort() : items).join(', ')}]`;
  }
  if (isObject(value))
    return `{${Object.keys(value)
      .sort()
      .map((key) => `${key}: ${toStableText(value[key], key)}`)
      .join(', ')}}`;
  return JSON.stringify(value) ?? 'nothing';
}

/** The order of environment variables only matters if one is set twice. */
const isSet = (field: string, list: readonly unknown[]): boolean =>
  field === 'Env' ? byName(field, list) !== undefined : SETS.has(field);

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Characters shown of a long text, and how many of them precede the first difference. */
const SHOWN = 120;
const CONTEXT = 40;

function firstDifference(one: string, other: string): number {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at++;
  return at;
}

function shorten(text: string, from: number): string {
  if (text.length <= SHOWN) return text;
  const end = from + SHOWN - 3;
  return `${from > 0 ? '…' : ''}${text.slice(from, end)}${end < text.length ? '…' : ''}`;
}

type ByName = Readonly<Record<string, unknown>>;

export type ObjectChange =
  | { readonly is: 'missing' | 'new'; readonly name: string }
  | ({ readonly is: 'changed'; readonly name: string } & FieldDifference);

/** Returns each object that is missing or new, and each field that differs. */
export const changesBetween = (before: ByName, after: ByName): ObjectChange[] =>
  [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((name): ObjectChange[] => {
    if (!(name in after)) return [{ is: 'missing', name }];
    if (!(name in before)) return [{ is: 'new', name }];
    return differencesAt([], before[name], after[name]).map((one) => ({ is: 'changed', name, ...one }));
  });

/** Returns one sentence for each object that is missing, new or changed, and for each field that differs. `kind` begins each sentence. */
export function differencesBetween(kind: string, before: ByName, after: ByName): string[] {
  return changesBetween(before, after).map((change) =>
    change.is === 'changed'
      ? `${kind}: ${change.name}${change.field}: ${change.difference}`
      : `${kind}: ${change.name} ${change.is === 'missing' ? 'is missing' : 'was not there before'}`,
  );
}
