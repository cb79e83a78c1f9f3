// Counts that the backup job wrote down in production: lines with a number and the name of a table, or of a folder of a volume.
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { Counted, Numbers } from '../model/contents.ts';
import { usage } from '../support/errors.ts';
import { decodeText } from '../support/read-text.ts';

/** What the file is called: the name of the dump, with this at its end. */
export const COUNTS = '.counts';

interface Dump {
  readonly path: string;
  /** Opens the file with the same name and this at its end. */
  beside(ending: string): Promise<Readable | undefined>;
}

/** What the counts of a file can be about: a service with a database, and the volumes that the drill restores. */
interface Counting {
  readonly service: string;
  readonly volumes: readonly string[];
}

/** Reads those beside a dump; undefined if its job writes none. @throws as `parseCounts` */
export async function readCounts(dump: Dump, of: Counting) {
  const counts = await dump.beside(COUNTS);
  const file = `${dump.path}${COUNTS}`;
  return counts && parseCounts(decodeText(await buffer(counts), file), { file, ...of });
}

/** @returns what production had, by the name of the service or volume */
export function parseCounts(
  text: string,
  { file, service, volumes }: Counting & { readonly file: string },
): Readonly<Record<string, Counted>> {
  if (text.trim() === '')
    throw usage(`${file} is empty: the backup job could not count`, 'Run its lines by hand.');
  const found = new Map<string, Record<string, number>>();
  const programs: Record<string, number> = {};
  const folders = new Set([...text.matchAll(/^\s*\d+\s+([^/\n]*)\//gm)].map(([, folder]) => folder));
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (line.trim() === '') continue;
    const [, number, name = ''] = /^\s*(\d+)\s+(.*\S)\s*$/.exec(line) ?? [];
    if (number === undefined)
      throw usage(
        `${file}, line ${index + 1}: expected a number and a name`,
        'See docs/changes.md: psql and find write such lines.',
      );
    const program = /^\((routines|triggers|events)\)$/.exec(name)?.[1];
    if (program !== undefined) {
      programs[program] = Number(number);
      continue;
    }
    // `uploads/2026` is a folder of a volume; a table has no slash in its name.
    const volume = volumes.find((one) => name === one || name.startsWith(`${one}/`));
    // Of a volume that the drill does not restore: its database comes from the dump.
    if (volume === undefined && folders.has(name.split('/')[0])) continue;
    const of = volume ?? service;
    const thing = volume === undefined ? name.replace(/^public\./, '') : name.slice(volume.length + 1) || '.';
    found.set(of, { ...found.get(of), [thing]: Number(number) });
  }
  const toCounted = (of: string, numbers: Numbers): Counted => ({
    amounts: {
      [volumes.includes(of) ? 'folders' : 'tables']: numbers,
      ...(of === service && Object.keys(programs).length > 0 && { objects: programs }),
    },
    flaws: {},
  });
  return Object.fromEntries([...found].map(([of, numbers]) => [of, toCounted(of, numbers)]));
}
