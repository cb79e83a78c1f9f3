// Sentences are written for the terminal, with backticks around what is typed. A page shows that as code.
import mustache from 'mustache';

const SPAN = /(?<=^|[\s(])`([^`]+)`(?=$|[\s.,:;)])/;

/** Returns HTML. A text with other backticks, such as those of a shell or of SQL, keeps all of them. */
export function markCode(text: string): string {
  const parts = text.split(SPAN);
  if (parts.some((part) => part.includes('`'))) return mustache.escape(text);
  return parts
    .map((part, index) => (index % 2 === 1 ? `<code>${mustache.escape(part)}</code>` : mustache.escape(part)))
    .join('');
}
