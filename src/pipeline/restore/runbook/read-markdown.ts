// Reads the headings and blocks of a page with markdown-it. MDX and MkDocs indent fences as deeply as they like, which CommonMark does not.
import { createRequire } from 'node:module';
import type { default as Library, MarkdownIt, StateBlock } from 'markdown-it';
import { usage } from '../../../support/errors.ts';
import type { Part } from './page-parts.ts';

type Rule = (state: StateBlock, start: number, end: number, isSilent: boolean) => boolean;

/** The library drops what is deeper. */
const MOST_LEVELS = 100;

/** @throws DrillError `usage` for lists or quotes that are nested too deeply */
export function* readMarkdown(lines: readonly string[]): Generator<Part> {
  const tokens = createParser(lines).parse(`${lines.join('\n').replaceAll('\r', ' ')}\n`, {});
  for (const [index, { type, tag, map, info, content, level }] of tokens.entries()) {
    const [start = 0, end = 0] = map ?? [];
    const line = lines[start] ?? '';
    if (level >= MOST_LEVELS - 1)
      throw usage(
        `runbook, line ${start + 1}: Markdown lists or block quotes (>) are nested more than ${MOST_LEVELS} levels deep`,
        'Check that `runbook` names the right file. If it does, reduce the nesting.',
      );
    if (type === 'heading_open')
      yield { level: Number(tag.slice(1)) - 1, title: tokens[index + 1]?.content ?? '' };
    if (type === 'code_block')
      yield { words: '', first: start + 1, last: end, indent: /^[\s>]*/.exec(line)?.[0] ?? '' };
    if (type === 'fence') {
      const indent = line.slice(0, line.search(/[`~]/)).replaceAll(/[^\s>]/g, ' ');
      yield { words: info, first: start + 2, last: start + content.split('\n').length, indent };
    }
  }
}

/** HTML stays text: a block in `<details>` is one that people see. */
function createParser(lines: readonly string[]): MarkdownIt {
  // Most drills have no page, and need not load the library.
  const Parser = createRequire(import.meta.url)('markdown-it') as typeof Library;
  const { ruler: usual } = new Parser().block;
  const ruleOf = (name: string): Rule => {
    usual.enableOnly([name]);
    return usual.getRules('')[0] as Rule;
  };
  const parser = new Parser({ maxNesting: MOST_LEVELS });
  parser.core.ruler.enableOnly(['block']);
  const { ruler } = parser.block;
  ruler.before('table', 'comment', skipComment);
  ruler.before('table', 'admonition', readAdmonition);
  ruler.before('table', 'deep-fence', atAnyDepth(ruleOf('fence')));
  const breaks = findBreaks(lines);
  for (const name of ['code', 'lheading', 'paragraph']) {
    const rule = ruleOf(name);
    ruler.at(name, (state, start, end, isSilent) =>
      rule(state, start, Math.min(end, breaks[start] ?? end), isSilent),
    );
  }
  return parser;
}

/** Returns for each line the next one with a fence or a comment: text ends there. */
function findBreaks(lines: readonly string[]): Uint32Array {
  const breaks = new Uint32Array(lines.length);
  for (let at = lines.length - 1, next = lines.length; at >= 0; at--) {
    breaks[at] = next;
    if (/^[\s>]*(?:```|~~~|<!--|\{\/\*)/.test(lines[at] ?? '')) next = at;
  }
  return breaks;
}

const textOf = ({ src, bMarks, eMarks }: StateBlock, line: number): string =>
  src.slice(bMarks[line], eMarks[line]).trim();

/** Of HTML and of MDX. */
const skipComment: Rule = (state, start, end) => {
  const [opening] = /^<!--|^\{\/\*/.exec(textOf(state, start)) ?? [];
  if (opening === undefined) return false;
  const closing = opening === '<!--' ? '-->' : '*/}';
  let last = start;
  while (last < end - 1 && !textOf(state, last).includes(closing)) last++;
  state.line = last + 1;
  return true;
};

/** MkDocs indents the text of a note or a tab: that text is no code. */
const readAdmonition: Rule = (state, start, end) => {
  if (!/^(?:!!!|\?\?\?\+?|===) \S/.test(textOf(state, start))) return false;
  state.line = start + 1;
  indented(state, (state.sCount[start] ?? 0) + 4, () => state.md.block.tokenize(state, start + 1, end));
  return true;
};

const atAnyDepth =
  (rule: Rule): Rule =>
  (state, start, end, isSilent) => {
    const depth = state.sCount[start] ?? 0;
    return depth - state.blkIndent >= 4 && indented(state, depth, () => rule(state, start, end, isSilent));
  };

function indented<T>(state: StateBlock, depth: number, read: () => T): T {
  const before = state.blkIndent;
  state.blkIndent = depth;
  const result = read();
  state.blkIndent = before;
  return result;
}
