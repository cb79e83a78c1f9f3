// Rows of which no file came back at all can't be told by their files. An empty folder beside them shows that something may be missing.
import { posix } from 'node:path';
import { shownDirectory } from '../../../../support/redaction/directory-name.ts';
import type { Finding } from '../findings.ts';
import type { SurveyedFolder } from '../survey.ts';
import type { SampledColumn } from './find-columns.ts';
import { found } from './wording.ts';

/** What people upload. Migrations and templates have names of files, too. */
const OF_UPLOADS = /\.(?:jpe?g|png|gif|webp|heic|tiff?|pdf|docx?|xlsx?|od[ts]|mp[34]|mov|flac)$/i;

export function findEmptyBesideRows(
  columns: readonly SampledColumn[],
  folders: readonly SurveyedFolder[],
): Finding[] {
  const served = new Set(columns.filter(({ shapes }) => shapes.size > 0).map(({ table }) => table));
  const empty = folders.flatMap((folder) => folder.empty.map((path) => ({ folder, path })));
  const findings = new Map<unknown, Finding>();
  for (const column of columns) {
    const { table, label, unfound } = column;
    if (served.has(table) || findings.has(table)) continue;
    for (const [shape, paths] of unfound) {
      const areUploads = paths.every((path) => OF_UPLOADS.test(path));
      const isAddress = shape.startsWith('address');
      if (!areUploads && !table.describesFiles) continue;
      const words = [
        ...(isAddress ? [] : [table.name, column.name]),
        ...paths.flatMap((path) => path.split('/').slice(0, -1)),
      ];
      const place =
        empty.find(({ folder, path }) => isCalledAs(path === '.' ? folder.name : path, words)) ??
        // Where other rows have their files, an empty folder is one of those that applications make.
        (areUploads && !isAddress && served.size === 0
          ? empty.find(({ path }) => !path.includes('/'))
          : undefined);
      if (!place) continue;
      const finding = found('referenced-directory-empty', {
        column: label,
        ...topOf(place.folder.name, place.path),
      });
      findings.set(table, { ...finding, thing: label, is: 'doubt', number: 1 });
    }
  }
  return [...findings.values()];
}

const singular = (word: string): string => word.toLowerCase().replace(/s$/, '');
const isCalledAs = (path: string, words: readonly string[]): boolean =>
  words.some((word) => singular(word) === singular(posix.basename(path)));

/** Reports name folders at the top only. */
function topOf(folder: string, path: string): { subject: string; directory: string; isBelow: boolean } {
  const [top = '', ...below] = path.split('/');
  return {
    subject: folder,
    directory: path === '.' ? folder : `${folder}/${shownDirectory(top)}`,
    isBelow: below.length > 0,
  };
}
