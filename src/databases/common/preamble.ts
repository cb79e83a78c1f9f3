// What tools write before the first table of a dump in SQL, whatever its database.

/** In characters. A dump shows its database and its tool before its first rows. */
export const START_OF_SQL = 2 ** 16;

/** Returns the comments and settings that come before the first table. */
export const preambleOf = (text: string): string =>
  /^(?:\s+|\/\*[^]*?\*\/;?|(?:--|#|SET |START |USE |(?:CREATE|DROP) DATABASE |[\w-]+dump: ).*)*/.exec(
    text.slice(0, START_OF_SQL),
  )?.[0] ?? '';

/** Navicat states the server's version as one number: 50620 is 5.6.20, and 160002 is PostgreSQL 16.2. */
export function navicatVersionIn(preamble: string): readonly [first: number, second: number] | undefined {
  const [, first, second] = /^ *Source Server Version *: (\d{1,2})(\d\d)\d\d\b/m.exec(preamble) ?? [];
  return first === undefined ? undefined : [Number(first), Number(second)];
}

/** Since version 4, Adminer ends an export with a comment that has the time. */
export const ADMINER = { begins: /^-- Adminer\w* [4-9]\./m, ends: /^-- \d{4}-\d\d-\d\d \d\d:\d\d/ };
