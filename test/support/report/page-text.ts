// What a reader sees of a page.

export const textOf = (html: string): string =>
  html
    .replaceAll(/<(head|svg|script)\b[^]*?<\/\1>/g, '')
    .replaceAll(/<[^>]+>/g, ' ')
    .replaceAll('&#x2F;', '/')
    .replaceAll('&#39;', "'")
    .replaceAll('&quot;', '"')
    .replaceAll(/\s+/g, ' ');

/** Returns the text of each row in the table of results. */
export const resultRowsOf = (html: string): string[] =>
  (html.match(/<tr [^>]*data-verdict[^]*?<\/tr>/g) ?? []).map((row) => textOf(row).trim());
