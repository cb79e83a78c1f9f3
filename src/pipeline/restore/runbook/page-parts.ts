// What the readers of Markdown and reStructuredText find in a page.

export type Part = Heading | Code;

interface Heading {
  /** From 0. */
  readonly level: number;
  readonly title: string;
}

export interface Code {
  /** Its language and options, as the page has them. */
  readonly words: string;
  /** Of its first and last line, from 1. */
  readonly first: number;
  readonly last: number;
  /** What all its lines begin with. */
  readonly indent: string;
}
