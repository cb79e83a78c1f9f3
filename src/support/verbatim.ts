// Marks texts that must not be reworded. A path in a backup may equal a path on the host, which messages shorten to `./data`.

const texts = new Set<string>();

/** Returns `text`, and remembers it for `rewordAround`. */
export function verbatim(text: string): string {
  texts.add(text);
  return text;
}

/** Applies `reword` to the parts of `message` that are not marked. */
export function rewordAround(message: string, reword: (part: string) => string): string {
  const marked = [...texts].filter((text) => message.includes(text)).sort((a, b) => b.length - a.length);
  if (marked.length === 0) return reword(message);
  return message
    .split(new RegExp(`(${marked.map((text) => RegExp.escape(text)).join('|')})`))
    .map((part, index) => (index % 2 === 1 ? part : reword(part)))
    .join('');
}
