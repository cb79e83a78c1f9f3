// The SQLite databases that a backup job saves with `sqlite3`, and their restore targets.
import type { StackFacts } from '../../../project/compose/facts.ts';
import { findData } from '../../../project/mounts/data.ts';
import type { Entry } from '../drill-text.ts';
import type { JobCommand, Transfer } from './command.ts';
import { isInside, type Location, placeLocation } from './locations.ts';

const PREFIX = '@sqlite/';
const TO_FILE =
  /(?:\.backup(?:\s+main)?|\bvacuum\s+into|^\.output|^\.once)\s+(?:'([^']+)'|"([^"]+)"|([^\s;]+))(\s*\|\|)?/im;

export const isSqlite = (origin: Location): boolean => origin.startsWith(PREFIX);

export function readSqlite({ call, view, stdout }: JobCommand): Transfer[] {
  const [file, ...commands] = call.words.slice(1).filter((word) => !/^-|^\.timeout/.test(word));
  const text = commands.join('\n');
  const [, single, double, bare, joined] = TO_FILE.exec(text) ?? [];
  const copy = single ?? double ?? bare;
  if (file === undefined || joined || !/\.backup|\bvacuum\s+into|^\.dump$/im.test(text)) return [];
  const source = PREFIX + encodeURIComponent(view.locate(file, call));
  return [{ source, target: copy === undefined ? stdout : view.locate(copy, call) }];
}

/** @param saved the path in the backup of each origin @param taken the names of the other targets */
export function proposeSqlite(
  saved: ReadonlyMap<Location, string>,
  stack: StackFacts,
  taken: readonly string[],
): Entry[] {
  const entries: Entry[] = [];
  for (const [origin, sqlite] of saved) {
    const file = decodeURIComponent(origin.slice(PREFIX.length));
    const place = findData(stack).find((one) => isInside(file, placeLocation(one, stack)));
    if (!place) continue;
    const isFree = (name: string): boolean =>
      !taken.includes(name) && !entries.some((one) => one.name === name);
    const name = [place.service.name, place.service.fullName].find(isFree);
    const at = place.path + file.slice(placeLocation(place, stack).length);
    if (at.includes('$')) continue;
    const todo = name
      ? undefined
      : `another service that mounts ${place.name}: each has only one restore target`;
    entries.push({ name: name ?? `TODO-service${entries.length}`, value: { sqlite, at }, todo });
  }
  return entries;
}
