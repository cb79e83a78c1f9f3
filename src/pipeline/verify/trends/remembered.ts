// What the backups before contained, as drills have counted it: a file for each drill, next to the reports of all runs.
import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { Contents } from '../../../model/contents.ts';
import { byAge } from './compare.ts';
import { sha256 } from '../../../support/sha256.ts';
import { withLock } from '../../../support/lock.mjs';
import { writeAtomically } from '../../../support/write-file.ts';

/** Directory of these files, in that of all runs. */
export const CONTENTS = 'contents';
export const contentsFile = (reports: string, drill: string): string =>
  join(reports, CONTENTS, `${drill}.json`);

/** Backups that are kept of each service and volume: two months of nights. */
const MOST = 60;

/** Definitions change rarely: mostly they are those of the backup before. */
const Kept = Contents.extend({
  definitions: z.union([z.literal('same'), z.record(z.string(), z.string())]).optional(),
});
const File = z.object({ contents: z.literal(1), of: z.record(z.string(), z.array(Kept)) });

/** By service or volume, as in the compose file; oldest first. */
export type Remembered = Readonly<Record<string, readonly Contents[]>>;

/** Returns nothing for a file that does not exist or is damaged: then the store shows what the backups before had. */
export async function readContents(file: string): Promise<Remembered> {
  const text = await readFile(file, 'utf8').catch(() => '');
  try {
    const { of } = File.parse(JSON.parse(text));
    return Object.fromEntries(Object.entries(of).map(([name, kept]) => [name, expand(kept)]));
  } catch {
    return {};
  }
}

/** Returns the SHA-256 of the file; undefined if there is none. */
export const digestOfContents = (reports: string, drill: string): Promise<string | undefined> =>
  readFile(contentsFile(reports, drill)).then(sha256, () => undefined);

/** Adds backups to those in the file. @param options.keepsOwn whether the file's own numbers of a backup stay. Default: they are replaced */
export const rememberContents = (file: string, added: Remembered, { keepsOwn = false } = {}): Promise<void> =>
  withLock(file, async () => {
    const known = await readContents(file);
    const of = Object.fromEntries(
      [...new Set([...Object.keys(known), ...Object.keys(added)])].sort().map((name) => {
        const all = (keepsOwn ? [added, known] : [known, added]).flatMap((list) => list[name] ?? []);
        const byTime = new Map(all.map((one) => [one.takenAt, one]));
        return [name, compress([...byTime.values()].sort(byAge).slice(-MOST))];
      }),
    );
    await mkdir(dirname(file), { recursive: true });
    await writeAtomically(file, `${JSON.stringify({ contents: 1, of })}\n`);
  });

function expand(kept: readonly z.infer<typeof Kept>[]): Contents[] {
  let last: Contents['definitions'];
  return kept.map(({ definitions, ...one }) => {
    if (definitions !== undefined && definitions !== 'same') last = definitions;
    return { ...one, ...(definitions && last && { definitions: last }) };
  });
}

function compress(all: readonly Contents[]): z.input<typeof Kept>[] {
  let last = '';
  return all.map(({ definitions, ...one }) => {
    if (!definitions) return one as z.input<typeof Kept>;
    const text = JSON.stringify(Object.entries(definitions).sort());
    const isSame = text === last;
    last = text;
    return { ...one, definitions: isSame ? 'same' : definitions } as z.input<typeof Kept>;
  });
}
