// Finds the blocks of a page in Markdown or reStructuredText, each with the headings above it.
import type { Code, Part } from './page-parts.ts';
import { readMarkdown } from './read-markdown.ts';
import { readRestructured } from './read-restructured.ts';

export interface Block extends Omit<Code, 'words'> {
  /** In lower case; empty if the page names none. */
  readonly language: string;
  /** What follows the language: `may-fail`. */
  readonly options: readonly string[];
  /** The nearest one last. A block's own title counts as one: ```` ```sh title="Restore" ````. */
  readonly headings: readonly string[];
}

const TITLE = /\btitle=(?:(["'])(.*?)\1|([^\s}]+))/;

/** @param isMarkdown false for reStructuredText */
export function findBlocks(lines: readonly string[], isMarkdown: boolean): Block[] {
  const parts: Iterable<Part> = isMarkdown ? readMarkdown(lines) : readRestructured(lines);
  const blocks: Block[] = [];
  const headings: string[] = [];
  for (const part of parts) {
    if ('level' in part) {
      headings.length = part.level;
      headings[part.level] = part.title;
    } else if (part.last >= part.first) blocks.push(toBlock(part, headings));
  }
  return blocks;
}

function toBlock({ words, ...place }: Code, headings: readonly string[]): Block {
  const [language = '', ...options] = words.split(/[\s{},]+/).filter(Boolean);
  const [, , quoted, title = quoted ?? ''] = TITLE.exec(words) ?? [];
  return {
    ...place,
    language: language.toLowerCase().replace(/^\./, ''),
    options,
    headings: [...headings, title].filter(Boolean),
  };
}
