// Reads the headings and literal blocks of a page in reStructuredText.
import type { Part } from './page-parts.ts';

const DIRECTIVE = /^\s*\.\. (?:code-block|code|sourcecode)::\s*(?<words>.*)$/;
const UNDERLINE = /^([=\-~^"*+#])\1{2,}\s*$/;

const indentOf = (line: string): string => /^\s*/.exec(line)?.[0] ?? '';

export function* readRestructured(lines: readonly string[]): Generator<Part> {
  const underlines: string[] = [];
  /** The last line of text, which may announce a block. */
  let above = '';
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? '';
    if (line.trim() === '') continue;
    const [, mark] = UNDERLINE.exec(line) ?? [];
    const directive = DIRECTIVE.exec(above)?.groups?.['words'];
    const isDeeper = indentOf(line).replaceAll('\t', '    ').length > indentOf(above).length;
    const isAnnounced =
      directive !== undefined || (above.trimEnd().endsWith('::') && !/^\s*\.\. /.test(above));
    if (isDeeper && isAnnounced && lines[at - 1]?.trim() === '') {
      const end = endOfBlock(lines, at);
      yield { words: directive ?? '', indent: indentOf(line), first: at + 1, last: end + 1 };
      at = end;
    } else if (mark !== undefined && above === lines[at - 1]) {
      if (!underlines.includes(mark)) underlines.push(mark);
      yield { level: underlines.indexOf(mark), title: above.trim() };
    }
    // An option of a directive: `:caption: …`.
    if (directive === undefined || !/^\s+:[\w-]+:/.test(line)) above = line;
  }
}

/** Returns the index of the block's last line with text. */
function endOfBlock(lines: readonly string[], start: number): number {
  const indent = indentOf(lines[start] ?? '');
  let end = start;
  for (let next = start; next < lines.length; next++) {
    if (lines[next]?.trim() === '') continue;
    if (!lines[next]?.startsWith(indent)) break;
    end = next;
  }
  return end;
}
