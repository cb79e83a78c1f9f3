// Reads the ledger. Nothing here throws for a damaged line: a reader sees what is there, and `swarm-drill verify` judges it.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseLoosely } from '../../support/parse-loosely.ts';
import { sha256 } from '../../support/sha256.ts';
import { LEDGER_FILE, LEDGER_HEAD_FILE, NO_PREVIOUS } from '../evidence/format/files.ts';
import type { Head, LedgerEntry } from '../evidence/format/ledger.ts';

/** @param reports the directory with one directory per run @returns an empty ledger if there is none */
export const readLedger = async (reports: string) => parseLedger(await readLedgerText(reports));

/** Returns the text of the ledger, or an empty one. @throws as `readIfThere` */
export const readLedgerText = async (reports: string): Promise<string> =>
  (await readIfThere(join(reports, LEDGER_FILE)))?.toString() ?? '';

/** @returns undefined for a file that does not exist @throws what the file system says otherwise */
export const readIfThere = (file: string): Promise<Buffer | undefined> =>
  readFile(file).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  });

/** What follows the last line break is half a line, which a crash left behind. */
export const wholeLines = (text: string): string[] => text.split('\n').slice(0, -1);

/** Checks only that a line is an entry by its number and event, and has the results of a run that ended: a thousand nights are read in some milliseconds. */
export function parseLedger(text: string) {
  const lines = wholeLines(text);
  const parsed = lines.map(parseEntry);
  const last = lines.at(-1);
  return {
    /** Of the lines that can be read, oldest first. */
    entries: parsed.filter((entry) => entry !== undefined),
    /** How many whole lines there are. */
    lines: lines.length,
    /** SHA-256 of the last whole line; 64 zeros for an empty ledger. */
    head: last === undefined ? NO_PREVIOUS : sha256(last),
    /** Numbers, counted from 1, of whole lines that are not entries. */
    damaged: parsed.flatMap((entry, index) => (entry ? [] : index + 1)),
  };
}

/**
 * Returns the numbers of lines that were changed, or after which something was dropped or added, by the hashes that each line and the signed head have.
 * It does not verify the signature: `swarm-drill verify` does.
 */
export async function findBreaks(reports: string, text: string): Promise<number[]> {
  const lines = wholeLines(text);
  const hashes = [NO_PREVIOUS];
  const breaks = lines.flatMap((line, index) => {
    hashes.push(sha256(line));
    return line.includes(`"previous":"${hashes[index]}"`) ? [] : Math.max(1, index);
  });
  const file = await readIfThere(join(reports, LEDGER_HEAD_FILE));
  const head = file && parseHeadLoosely(file);
  return head && hashes[head.entries] !== head.head ? [...breaks, head.entries] : breaks;
}

/** Without the library of schemas, which takes longer to load than everything else in `status`. */
function parseHeadLoosely(file: Buffer): Partial<Head> & { readonly entries: number } {
  try {
    const bundle = JSON.parse(String(file)) as { dsseEnvelope: { payload: string } };
    return JSON.parse(String(Buffer.from(bundle.dsseEnvelope.payload, 'base64'))) as Head;
  } catch {
    return { entries: 1 };
  }
}

/** Returns undefined for a line that is not an entry. */
export function parseEntry(line: string): LedgerEntry | undefined {
  const value = parseLoosely(line) as Partial<LedgerEntry> | null | undefined;
  if (typeof value?.entry !== 'number' || typeof value.event !== 'string') return undefined;
  const isComplete =
    !['end', 'merge'].includes(value.event) || ('drills' in value && Array.isArray(value.drills));
  return isComplete ? (value as LedgerEntry) : undefined;
}
