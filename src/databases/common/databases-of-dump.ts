// Finds the databases that a dump of a whole server fills.
import type { Readable } from 'node:stream';
import { databaseSwitchedTo } from './switch-line.ts';

const SWITCH = /^(?:USE `|\\connect ).*\r?\n/gm;
/** In bytes: no such line is longer. */
const LONGEST = 400;

/** Returns those of the databases that the dump never switches to. It stops reading when none is left. */
export async function findNotInDump(databases: readonly string[], dump: Readable): Promise<string[]> {
  const left = new Set(databases);
  let rest = '';
  for await (const chunk of dump as AsyncIterable<Buffer>) {
    const text = rest + chunk.toString('latin1');
    for (const [line] of text.matchAll(SWITCH))
      left.delete(databaseSwitchedTo(Buffer.from(line, 'latin1').toString()) ?? '');
    if (left.size === 0) break;
    // The first character keeps the middle of a row from looking like the start of a line.
    rest = text.length > LONGEST ? `-${text.slice(-LONGEST)}` : text;
  }
  return [...left];
}
