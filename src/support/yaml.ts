// Reads YAML, also with a schema: a mistake is named with its line, with what was expected and what came.
import {
  Alias,
  Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Pair,
  parseDocument,
  Scalar,
  visit,
  type YAMLParseError,
} from 'yaml';
import type { z } from 'zod';
import { usage } from './errors.ts';
import { describeIssue, type Issue, listIssues, WITH_DETAILS } from './schema-issues.ts';
import { requireFewValues, requireWithinLimits } from './yaml-limits.ts';

interface YamlSource {
  /** Of the file, for messages. */
  readonly name: string;
  /** What to do about a mistake. */
  readonly hint: string;
  /** Leave out what came: it may be a secret that someone wrote where its place belongs. */
  readonly hideValues?: boolean;
  /** Fields, at any depth, in which numbers are texts, as written: the version 1.10, the password 007. */
  readonly texts?: readonly string[];
}

type YamlTree = ReturnType<typeof readYaml>;

/** Line and column, both counted from 1. */
type Position = ReturnType<LineCounter['linePos']>;

/** @throws DrillError `usage` with file and line of the first mistake */
export function readYaml(text: string, { name, hint, texts = [] }: YamlSource) {
  requireWithinLimits(text, name);
  const lines = new LineCounter();
  // The library compares each key with all before it.
  const document = parseDocument(text, {
    lineCounter: lines,
    prettyErrors: false,
    merge: true,
    uniqueKeys: false,
    logLevel: 'error',
  });
  const refuse = (at: number, reason: string): never => {
    throw usage(`${name}, ${describe(lines.linePos(at))}: ${reason}`, hint);
  };
  const [error] = document.errors;
  if (error) {
    for (const [pattern, reason] of PASTED) if (pattern.test(text)) refuse(text.search(pattern), reason);
    refuse(error.pos[0], describeSyntaxError(error));
  }
  requireFewValues(document.contents, name);
  /** Numbers that may have a thousands separator. */
  const unclear: { readonly at: number; readonly text: string }[] = [];
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items)
        if (isScalar(key) && typeof key.value !== 'symbol' && seen.size === seen.add(key.value).size)
          refuse(key.range?.[0] ?? 0, 'Map keys must be unique');
    },
    Scalar(place, node, above) {
      if (place === 'key' || (typeof node.value !== 'number' && typeof node.value !== 'boolean')) return;
      if (above.some((one) => isPair(one) && isScalar(one.key) && texts.includes(String(one.key.value))))
        node.value = node.source;
      else if (/^[1-9]\d{0,2}\.\d{3}$/.test(node.source ?? ''))
        unclear.push({ at: node.range?.[0] ?? 0, text: node.source ?? '' });
    },
  });
  /** Returns undefined for what is not there, or comes from an alias or a merge key. A mapping begins on the line below its key. */
  const positionOf = (path: readonly PropertyKey[], part: 'key' | 'value'): Position | undefined => {
    const start = startOf(document, path, part);
    return start === undefined ? undefined : lines.linePos(start);
  };
  return {
    /** With aliases and merge keys filled in; undefined for an empty text. */
    value: toValue(document, name, hint),
    positionOf,
    /** @throws DrillError `usage` for a number that people read in two ways */
    requireClearNumbers(): void {
      for (const { at, text: number } of unclear)
        refuse(
          at,
          `${number} is ambiguous: write ${number.replace('.', '')} if the dot separates thousands, or ${number}0 if it is a decimal point`,
        );
    },
    /** Returns the position of what is at `path`, or of the nearest that it should be in. */
    nearestTo: (path: readonly PropertyKey[], part: 'key' | 'value'): Position => {
      const places = path.map((_, index) => positionOf(path.slice(0, path.length - index), part));
      return places.find(Boolean) ?? { line: 1, col: 1 };
    },
  };
}

/**
 * Refuses what another reader of YAML may understand in another way: tags other than those of Compose, keys that are no plain texts, and the
 * line ends that only YAML 1.1 has.
 * @throws DrillError `usage`
 */
export function requirePlainYaml(text: string, { name, hint }: YamlSource): void {
  let odd = /[\u0085\u2028\u2029]|^%/m.test(text) ? 'a YAML directive or an unusual line ending' : undefined;
  visit(parseDocument(text, { merge: true, uniqueKeys: false }), {
    Pair(_, { key }) {
      if (!isScalar(key) || key.tag !== undefined) odd ??= 'a key that is not a plain string';
    },
    Node(_, { tag }) {
      if (tag !== undefined && !/^(?:!reset|!override|tag:yaml\.org,2002:str)$/.test(tag)) odd ??= 'a tag';
    },
  });
  if (odd !== undefined) throw usage(`${name}: has ${odd}, which YAML parsers interpret differently`, hint);
}

/** Replaces each value that is one of these texts. All else stays in its line. */
export function replaceTexts(text: string, replacements: ReadonlyMap<string, string>): string {
  const parts: string[] = [];
  let done = 0;
  visit(parseDocument(text, { merge: true, uniqueKeys: false }), {
    Scalar(place, { value, range }) {
      const other = typeof value === 'string' && place !== 'key' ? replacements.get(value) : undefined;
      if (other === undefined || !range) return;
      const lineEnds = text.slice(range[0], range[1]).replaceAll(/[^\n]/g, '');
      parts.push(text.slice(done, range[0]), JSON.stringify(other), lineEnds);
      done = range[1];
    },
  });
  return parts.join('') + text.slice(done);
}

export interface WrittenKey {
  readonly path: readonly string[];
  /** Offsets in the text. */
  readonly start: number;
  readonly end: number;
}

/** Follows aliases and merge keys, so several paths may lead to one key. @param pattern keys, with `*` for any but the last */
export function findKeys(text: string, pattern: readonly string[]): WrittenKey[] {
  if (!text.includes(pattern.at(-1) ?? '')) return [];
  const document = parseDocument(text, { merge: true, uniqueKeys: false });
  const pairsOf = (node: unknown): Pair[] => {
    if (isAlias(node)) return pairsOf(node.resolve(document));
    return (isMap(node) ? node.items : []).flatMap((pair) =>
      isScalar(pair.key) && typeof pair.key.value === 'symbol'
        ? (isSeq(pair.value) ? pair.value.items : [pair.value]).flatMap(pairsOf)
        : pair,
    );
  };
  const find = (node: unknown, above: readonly string[]): WrittenKey[] =>
    pairsOf(node).flatMap(({ key, value }) => {
      if (!isScalar(key) || !key.range || ![key.value, '*'].includes(pattern[above.length])) return [];
      const path = [...above, String(key.value)];
      return path.length < pattern.length
        ? find(value, path)
        : { path, start: key.range[0], end: key.range[1] };
    });
  return find(document.contents, []);
}

/** What comes along when a text is copied from a page. The library names other causes for it. */
const PASTED = [
  [/^```/m, 'a Markdown code fence: remove this line'],
  [
    /(?<=^ *(?:-|[\w.-]+:)?)\u00a0/m,
    'a no-break space, probably pasted from a web page: replace it with a normal space',
  ],
] as const;

/** An entry of a list has no key: its value stands for both. */
function startOf(
  document: Document,
  path: readonly PropertyKey[],
  part: 'key' | 'value',
): number | undefined {
  const parent = path.length > 1 ? document.getIn(path.slice(0, -1), true) : document.contents;
  const name = String(path.at(-1));
  const pair = isMap(parent) && parent.items.find(({ key }) => isScalar(key) && String(key.value) === name);
  const node = pair && part === 'key' ? pair.key : document.getIn(path, true);
  return isNode(node) ? node.range?.[0] : undefined;
}

/** An alias is followed only now, and fails without a position. People use one anchor in hundreds of places. */
function toValue(document: Document, name: string, hint: string): unknown {
  try {
    return document.toJS({ maxAliasCount: 10_000 }) ?? undefined;
  } catch (error) {
    throw usage(`${name}: ${(error as Error).message}`, hint);
  }
}

/** @throws DrillError `usage` for an empty text, and with file, line and column of each mistake */
export function parseYaml<T>(schema: z.ZodType<T>, text: string, source: YamlSource): T {
  const { name, hint, hideValues = false } = source;
  const tree = readYaml(text, source);
  if (tree.value === undefined) throw usage(`${name}: expected fields, got an empty file`, hint);
  if (!hideValues) tree.requireClearNumbers();
  const { success, data, error: mistakes } = schema.safeParse(tree.value, WITH_DETAILS);
  if (success) return data;
  const reasons = listIssues(mistakes).map(
    (issue) => `${name}, ${describe(findPosition(tree, issue))}: ${describeIssue(issue, { hideValues })}`,
  );
  throw usage(reasons.join('; '), hint);
}

/** Of several documents the library says which of its functions to call. */
const describeSyntaxError = ({ code, message }: YAMLParseError): string =>
  code === 'MULTIPLE_DOCS'
    ? 'expected one document, got a second one after `---`'
    : message.replace(/^Missing closing (.)quote$/, 'a closing quote ($1) is missing');

/** Returns what can be understood of a text with mistakes; undefined for none of it. */
export function salvageYaml(text: string): unknown {
  try {
    requireWithinLimits(text, '');
    return parseDocument(text, { merge: true, uniqueKeys: false, strict: false }).toJS();
  } catch {
    return undefined;
  }
}

/** Returns the place of the value that is wrong, or of what it should be in; of an unknown field that of its name. */
function findPosition(tree: YamlTree, issue: Issue): Position {
  const { path } = issue;
  const [unknown] = issue.code === 'unrecognized_keys' ? issue.keys : [];
  const found = unknown === undefined ? undefined : tree.positionOf([...path, unknown], 'key');
  return found ?? tree.nearestTo(path, 'value');
}

const describe = ({ line, col }: Position): string => `line ${line}, column ${col}`;

/** Returns values for `yamlLine`: `&name text` for the first line that has the text, and `*name` for the others. */
export const shareText = (
  name: string,
  text: string,
): { readonly anchored: Scalar; readonly alias: Alias } => ({
  anchored: Object.assign(new Scalar(text), { anchor: name }),
  alias: new Alias(name),
});

/** Returns one line: `name: value`, or `- value` for a list of one. What is inside of the value is in braces. */
export function yamlLine(entry: Readonly<Record<string, unknown>> | readonly [unknown]): string {
  const document = new Document(entry);
  if (isCollection(document.contents))
    for (const item of document.contents.items) {
      const value = isPair(item) ? item.value : item;
      if (isCollection(value)) value.flow = true;
    }
  visit(document, {
    Scalar(place, node) {
      // It may stand without quotes, and people would stumble over it.
      if (place !== 'key' && /^:|[()]/.test(String(node.value))) node.type = 'QUOTE_DOUBLE';
    },
  });
  // The anchor of an alias may be in another line.
  return document.toString({ lineWidth: 0, verifyAliasOrder: false }).trimEnd();
}
