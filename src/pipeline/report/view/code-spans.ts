// Sentences are written for the terminal, with backticks around what is typed. A page shows that as code.

const SPAN = /(?<=^|[\s(])`([^`]+)`(?=$|[\s.,:;)])/;

/** Returns text and code in turn. A text with other backticks, such as those of a shell or of SQL, stays whole. */
export function splitCode(text: string): string[] {
  const parts = text.split(SPAN);
  return parts.some((part) => part.includes('`')) ? [text] : parts;
}
