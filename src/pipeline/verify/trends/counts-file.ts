// Counts that the backup job wrote down in production: lines with a number and the name of a table, or of a folder of a volume.
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { findCheckoutPath, withSlashAtTop } from '../../../formats/counts-lines.ts';
import { type AmountKind, type Counted, isChunk } from '../../../model/contents.ts';
import { usage } from '../../../support/errors.ts';
import { decodeText } from '../../../support/decode-text.ts';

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
  /** By volume, what else a job may call it: `./uploads`, or its path in the backup. */
  readonly otherNames?: ReadonlyMap<string, readonly string[]>;
}

export interface Counts {
  /** What production had, by the name of the service or volume. */
  readonly counted: Readonly<Record<string, Counted>>;
  /** Numbers of the lines about folders that the drill does not restore. */
  readonly dropped: readonly number[];
}

interface Line {
  /** In the file, from 1. */
  readonly at: number;
  readonly number: number;
  readonly name: string;
  /** The clients of databases put a tab or a bar between their columns, and `uniq` a space. */
  readonly hasColumns: boolean;
}

/** Reads those beside a dump; undefined if its job writes none. @throws as `parseCounts` */
export async function readCounts(dump: Dump, of: Counting): Promise<Counts | undefined> {
  const counts = await dump.beside(COUNTS);
  const file = `${dump.path}${COUNTS}`;
  return counts && parseCounts(decodeText(await buffer(counts), file), { file, ...of });
}

/** @throws DrillError `usage` for an empty text, and for a line without a number and a name */
export function parseCounts(
  text: string,
  { file, ...counting }: Counting & { readonly file: string },
): Counts {
  if (text.trim() === '')
    throw usage(
      `${file} is empty: the backup job failed to write the row counts to it`,
      'In your backup job, find the commands that write this file. Run those commands by hand to see the error. `swarm-drill init --counts` prints the recommended commands.',
    );
  const lines = text
    .split(/\r?\n/)
    .flatMap((line, index) => readLine(line, file, index + 1) ?? [])
    .filter(({ name }) => !isChunk(name));
  const names = namesOfVolumes(counting, lines);
  const counted = new Map<string, Partial<Record<AmountKind, Record<string, number>>>>();
  const dropped: number[] = [];
  for (const { name, number, at } of withSlashAtTop(lines, counting.volumes)) {
    const add = (of: string, kind: AmountKind, thing: string): void => {
      const amounts = counted.get(of) ?? {};
      (amounts[kind] ??= {})[thing] = number;
      counted.set(of, amounts);
    };
    const program = /^\((routines|triggers|events)\)$/.exec(name)?.[1];
    const [called = '', volume] = names.find(([one]) => `${name}/`.startsWith(`${one}/`)) ?? [];
    if (program !== undefined) add(counting.service, 'objects', program);
    else if (!name.includes('/')) add(counting.service, 'tables', name.replace(/^public\./, ''));
    else if (volume === undefined) dropped.push(at);
    else add(volume, 'folders', name.slice(called.length + 1) || '.');
  }
  const entries = [...counted].map(([of, amounts]) => [of, { amounts, flaws: {} }] as const);
  return { counted: Object.fromEntries(entries), dropped };
}

/** Returns each name that a line may begin with, and its volume. The longest comes first, since a folder may be mounted in another. */
function namesOfVolumes(
  { volumes, otherNames }: Counting,
  lines: readonly Line[],
): (readonly [string, string])[] {
  const own = volumes.flatMap((volume) =>
    [volume, ...(otherNames?.get(volume) ?? [])].map((name) => [name, volume] as const),
  );
  const isCounted = (volume: string): boolean =>
    own.some(([name, of]) => of === volume && lines.some((line) => line.name.startsWith(`${name}/`)));
  const loose = own.flatMap(([name, volume]): (readonly [string, string])[] => {
    // `find .` begins each path with a dot.
    if (!name.startsWith('./')) return [[`./${name}`, volume]];
    const path = isCounted(volume) ? undefined : findCheckoutPath(name, lines);
    return [name.slice(2), ...(path === undefined ? [] : [path])].map((one) => [one, volume]);
  });
  return [...own, ...loose].sort(([a], [b]) => b.length - a.length);
}

/** psql puts a bar between its columns, and counts its rows at the end. */
function readLine(line: string, file: string, at: number): Line | undefined {
  const place = `${file}, line ${at}`;
  if (/^\s*(?:\(\d+ rows?\))?\s*$/.test(line)) return undefined;
  const [, number, gap = '', name] = /^\s*(\d+)(\s*\|\s*|\s+)(.*\S)\s*$/.exec(line) ?? [];
  const hint =
    'Make the backup job write one line for each table or directory, such as `59850 orders`. See "Counts files" in docs/reference/missing-data.md.';
  if (number === undefined || name === undefined)
    throw usage(
      `${place}: expected a number of rows or files, followed by the name of a table or directory`,
      hint,
    );
  if (/^\s*\d{1,3}[ \u00a0\u202f]\d{3}\s/.test(line))
    throw usage(`${place}: expected a number without spaces in it`, hint);
  return { at, number: Number(number), name, hasColumns: /[\t|]/.test(gap) };
}
