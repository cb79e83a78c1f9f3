// Turns the counts of the simulated volume into the two file listings that a drill compares: the manifest's and the restored one.
import type { FileEntry } from '../../src/pipeline/verify/production/manifest/format.ts';
import type { Access } from '../../src/model/access.ts';
import type { Counted } from '../../src/model/contents.ts';
import { compareFiles } from '../../src/pipeline/verify/production/compare-files.ts';
import type { Recorded } from './manifest.ts';
import type { Night } from './year.ts';

/** To save time, an intact directory that hardly shrinks lists only the files that come or go, and so many more that stay. */
const SAMPLE = 10;
const HOUR = 3600;
const YEAR = 365 * 24 * HOUR;
const EXTENSIONS: Readonly<Record<string, string>> = { invoices: '.pdf', cache: '', incoming: '.part' };
/** The age of the oldest file, in seconds. */
const AGES: Readonly<Record<string, number>> = { cache: 5 * HOUR, incoming: 600 };

const OF_SHOP: Access = [33, 33, 0o644];
const OF_ROOT: Access = [0, 0, 0o644];

/** Returns the top directories that `compareFiles` reports; `*` stands for several. @param restored the backup, which may be damaged */
export async function findDiffering(
  { backup: { uploads } }: Night,
  { gap, files }: Recorded,
  restored: Counted,
): Promise<string[]> {
  const copiedAt = Date.parse(uploads.takenAt) / 1000;
  const listedAt = copiedAt - gap;
  const listed: FileEntry[] = [['', null, listedAt - HOUR]];
  const copied = [...listed];
  const access = restored.amounts.owners?.['0:0'] ? OF_ROOT : OF_SHOP;
  let emptied = (restored.flaws['empty files'] ?? 0) - (uploads.flaws['empty files'] ?? 0);
  for (const [name, { added, removed }] of files) {
    const [intact, found] = [sizeOf(uploads, name), sizeOf(restored, name)];
    const lost = intact.files - found.files;
    const isSampled = removed <= 3 * Math.max(1, added) && lost === 0 && intact.each === found.each;
    const number = removed + Math.min(isSampled ? SAMPLE + removed : Infinity, intact.files - added);
    const timeOf = (index: number): number =>
      index < number ? listedAt - Math.ceil((AGES[name] ?? YEAR) * (1 - index / number)) : copiedAt - 1;
    const fileOf = (index: number, bytes: number, owner = OF_SHOP): FileEntry => [
      `${name}/${index}${EXTENSIONS[name] ?? '.jpg'}`,
      bytes,
      timeOf(index),
      owner,
    ];
    listed.push([name, null, listedAt - 1]);
    for (let index = 0; index < number; index++) listed.push(fileOf(index, intact.each));
    if (restored.amounts.folders?.[name] === undefined) continue;
    copied.push([name, null, added + removed > 0 ? copiedAt - 1 : listedAt - 1]);
    for (let index = removed + lost; index < number + added; index++)
      copied.push(fileOf(index, emptied-- > 0 ? 0 : found.each, access));
  }
  const { differences } = await compareFiles({ entries: () => [listed], listedAt, copiedAt }, copied);
  return differences.map(({ pattern }) => /^[^/]+/.exec(pattern)?.[0] ?? '*');
}

function sizeOf({ amounts }: Counted, name: string) {
  const files = amounts.folders?.[name] ?? 0;
  return { files, each: files === 0 ? 50_000 : Math.round((amounts.bytes?.[name] ?? 0) / files) };
}
