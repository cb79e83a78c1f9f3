// What is too large to be read as YAML, by swarm-drill or by a program that it starts.
import { isAlias, isCollection, isMap, isNode, isPair, Lexer, parseAllDocuments, Parser } from 'yaml';
import { usage } from './errors.ts';

/** In characters, in levels, in values with all aliases filled in, and in keys of one mapping, which Docker compares with each other. */
const LIMITS = { size: 2_000_000, depth: 100, values: 2_000_000, keys: 10_000 };

/** The library calls itself for each level, and a full stack can end the process. @throws DrillError `usage` */
export function requireWithinLimits(text: string, name: string): void {
  if (text.length > LIMITS.size)
    throw usage(
      `${name}: larger than ${LIMITS.size / 1e6} MB, the limit for a YAML file`,
      'Check that this is the file you meant. If it is, make it smaller than the limit.',
    );
  let brackets = 0;
  const mayBeDeep =
    /^[ \t?:-]{100}/m.test(text) ||
    (text.match(/[[\]{}]/g) ?? []).some(
      (one) => (brackets = Math.max(0, brackets + ('[{'.includes(one) ? 1 : -1))) >= LIMITS.depth,
    );
  // Brackets in texts don't count, which only the parser can tell.
  if (!mayBeDeep) return;
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    if (parser.stack.length > LIMITS.depth)
      throw usage(
        `${name}: nested more than ${LIMITS.depth} levels deep, the limit for a YAML file`,
        'Correct its brackets and indentation.',
      );
  }
}

/** A few lines of aliases can stand for billions of values. @param top the contents of a document @throws DrillError `usage` */
export function requireFewValues(top: unknown, name: string): void {
  const anchors = new Map<string, { values?: number }>();
  const count = (node: unknown): number => {
    if (isPair(node)) return count(node.key) + count(node.value);
    if (isAlias(node)) {
      // Whoever reads the file names an unknown anchor.
      const { values } = anchors.get(node.source) ?? { values: 1 };
      if (values === undefined)
        throw usage(
          `${name}: the alias *${node.source} is inside of its own anchor`,
          'An alias cannot refer to a value that contains it. Remove the alias.',
        );
      return values;
    }
    if (isMap(node) && node.items.length > LIMITS.keys)
      throw usage(
        `${name}: a mapping has more than ${LIMITS.keys.toLocaleString('en')} keys, the limit for a YAML file`,
        'Check that this is the file you meant. If it is, split the mapping.',
      );
    const counted: { values?: number } = {};
    if (isNode(node) && node.anchor !== undefined) anchors.set(node.anchor, counted);
    const items: readonly unknown[] = isCollection(node) ? node.items : [];
    counted.values = items.reduce<number>((sum, item) => sum + count(item), 1);
    return counted.values;
  };
  if (count(top) > LIMITS.values)
    throw usage(
      `${name}: its aliases expand to more than ${LIMITS.values / 1e6} million values, the limit for a YAML file`,
      'Use fewer aliases (*name) inside values that have an anchor (&name). Nested aliases multiply the number of values.',
    );
}

/** For a file that another program reads: it may have several documents, and mistakes. @throws DrillError `usage` */
export function requireReadable(text: string, name: string): void {
  requireWithinLimits(text, name);
  if (!text.includes('*') && text.split(':').length <= LIMITS.keys) return;
  for (const { contents } of parseAllDocuments(text, { uniqueKeys: false })) requireFewValues(contents, name);
}
