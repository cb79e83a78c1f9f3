// Which files drills have restored, and when: a file for each drill, beside what the backups contained. It has digests, and no names.
import { createHash } from 'node:crypto';
import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { withLock } from '../../../../support/lock.mjs';
import { parseLoosely } from '../../../../support/parse-loosely.ts';
import { writeAtomically } from '../../../../support/write-file.ts';

/** Directory of these files, in that of all runs. */
export const PARTS = 'parts';
export const partsFile = (reports: string, drill: string): string => join(reports, PARTS, `${drill}.json`);

/** 48 bits: among a million files, a new one is taken for a known one once in 300 million times. */
const KEY_LENGTH = 8;

/** A file with another size counts as a new one. Its time does not count: many jobs copy without it. */
export const keyOf = ({ path, bytes }: { readonly path: string; readonly bytes: number }): string =>
  createHash('sha256').update(`${bytes} ${path}`).digest('base64url').slice(0, KEY_LENGTH);

export function* keysIn(text: string): Generator<string> {
  for (let at = 0; at < text.length; at += KEY_LENGTH) yield text.slice(at, at + KEY_LENGTH);
}

const Night = z.object({
  at: z.iso.datetime(),
  files: z.number(),
  bytes: z.number(),
  /** Of the restore, without the start of the tool. */
  seconds: z.number(),
  /** Of the files that were restored then for the last time, one after the other. */
  keys: z.string(),
});
export type Night = z.infer<typeof Night>;

const Turns = z.object({
  /** When it was written, UTC. */
  at: z.iso.datetime(),
  /** Oldest first. */
  nights: z.array(Night),
  /** Keys of the part that did not come back. */
  failed: z.string().optional(),
});
export type Turns = z.infer<typeof Turns>;

const File = z.object({ parts: z.literal(1), of: z.record(z.string(), Turns) });

/** By the entry of the drill file. Returns nothing for a file that does not exist or is damaged: the turns begin again. */
export async function readTurns(file: string): Promise<Readonly<Record<string, Turns>>> {
  const text = await readFile(file, 'utf8').catch(() => '');
  return File.safeParse(parseLoosely(text)).data?.of ?? {};
}

/** Keeps the newer of what the file has and what is given. If two machines drilled at once, the part of one is restored again. */
export const rememberTurns = (file: string, given: Readonly<Record<string, Turns>>): Promise<void> =>
  withLock(file, async () => {
    const known = await readTurns(file);
    const newer = Object.entries(given).filter(([name, { at }]) => at >= (known[name]?.at ?? ''));
    const all = Object.entries({ ...known, ...Object.fromEntries(newer) }).sort(([a], [b]) =>
      a < b ? -1 : 1,
    );
    await mkdir(dirname(file), { recursive: true });
    // Parsed for one order of the fields; a line for each night, so that git stores only what is new.
    await writeAtomically(
      file,
      `${JSON.stringify(File.parse({ parts: 1, of: Object.fromEntries(all) }), undefined, 1)}\n`,
    );
  });
