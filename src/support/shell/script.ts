// Parses a shell script with unbash, and lists its nodes with their lines. Everything that reads a user's script starts here.
import { type Command, forEachChild, parse, type SyntaxNode } from 'unbash';

export interface Located<Node extends SyntaxNode = SyntaxNode> {
  readonly node: Node;
  /** The nodes that contain it, the nearest first. */
  readonly above: readonly SyntaxNode[];
  /** Its first and last line, from 1. */
  readonly line: number;
  readonly lastLine: number;
}

type NodeOf<Type> = Extract<SyntaxNode, { readonly type: Type }>;

/** Deeper nodes are left out, so that no script can overflow the stack. */
const DEEPEST = 200;
const MOST_ERRORS = 200;
/** In characters. The rest of a script is left out: one of short commands takes a thousand times its size in memory. */
export const LONGEST_SCRIPT = 150_000;

/** Never fails: a line that is no shell, such as one with a placeholder, is left out. */
export class ShellScript {
  /** In the order of the text, each before what it contains. */
  readonly nodes: readonly Located[];
  readonly #text: string;

  constructor(text: string) {
    const { root, source } = parseAroundErrors(text.slice(0, LONGEST_SCRIPT));
    this.#text = source;
    const lineAt = lineFinder(source);
    const nodes: Located[] = [];
    const visit = (node: SyntaxNode, above: readonly SyntaxNode[]): void => {
      // Positions in nested backticks refer to a text of their own.
      if (above.length > DEEPEST || (node.type === 'Script' && node.source !== undefined)) return;
      nodes.push({ node, above, line: lineAt(node.pos), lastLine: lineAt(Math.max(node.pos, node.end - 1)) });
      const withNode = [node, ...above];
      forEachChild(node, (child) => visit(child, withNode));
    };
    visit(root, []);
    this.nodes = nodes;
  }

  all<Type extends SyntaxNode['type']>(...types: readonly Type[]): Located<NodeOf<Type>>[] {
    return this.nodes.filter((one): one is Located<NodeOf<Type>> => types.includes(one.node.type as Type));
  }

  /** Returns the node as it is written, on one line if backslashes continue it. */
  textOf({ pos, end }: Pick<SyntaxNode, 'pos' | 'end'>): string {
    return this.#text.slice(pos, end).replaceAll(/\\\n\s*/g, ' ');
  }

  /** Returns each `$name` and `${name…}` that the shell expands. */
  references(): (Located<NodeOf<'SimpleExpansion' | 'ParameterExpansion'>> & { readonly name: string })[] {
    return this.all('SimpleExpansion', 'ParameterExpansion').map((one) => ({
      ...one,
      name: one.node.type === 'SimpleExpansion' ? one.node.text.slice(1) : one.node.parameter,
    }));
  }
}

/** Returns the nearest node of one of these types that contains it. */
export const enclosing = <Type extends SyntaxNode['type']>(
  { above }: Pick<Located, 'above'>,
  ...types: readonly Type[]
): NodeOf<Type> | undefined => above.find((one): one is NodeOf<Type> => types.includes(one.type as Type));

export const contains = (
  outer: Pick<SyntaxNode, 'pos' | 'end'>,
  inner: Pick<SyntaxNode, 'pos' | 'end'>,
): boolean => outer.pos <= inner.pos && inner.end <= outer.end;

/** Returns the first word of a command, without its quotes; empty for one that only assigns. */
export const nameOf = (command: Command | undefined): string => command?.name?.value ?? '';

/** The parser gives up at a token that can't be there. Blanking that line keeps all other positions. */
function parseAroundErrors(text: string): { readonly root: SyntaxNode; readonly source: string } {
  for (let source = text, errors = 0; ; errors++) {
    const root = parse(source);
    const fatal = root.errors?.find(({ message }) => message.startsWith('unexpected token'));
    if (!fatal || errors === MOST_ERRORS) return { root, source };
    const start = source.lastIndexOf('\n', fatal.pos - 1) + 1;
    const end = `${source}\n`.indexOf('\n', fatal.pos);
    if (source.slice(start, end).trim() === '') return { root, source };
    source = source.slice(0, start) + ' '.repeat(end - start) + source.slice(end);
  }
}

function lineFinder(text: string): (position: number) => number {
  const ends = [...text.matchAll(/\n/g)].map(({ index }) => index);
  return (position) => {
    let [low, high] = [0, ends.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((ends[middle] ?? Infinity) < position) low = middle + 1;
      else high = middle;
    }
    return low + 1;
  };
}

/** Whether the text has no syntax error, and leaves no quote or block open. */
export const isComplete = (text: string): boolean => (parse(text).errors ?? []).length === 0;
