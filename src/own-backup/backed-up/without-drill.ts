// Names the projects that the newest backup has beside those that are drilled. Listing all of a backup each night would take too long.
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { z } from 'zod';
import { findIn, matches, partsOf } from '../../store/find.ts';
import type { StoreSource } from '../../store/kinds.ts';
import { groupBy } from '../../support/backports/backports.ts';
import { readText } from '../../support/read-text.ts';
import { parseYaml } from '../../support/yaml.ts';
import { isUsualName } from '../compose/project/project-files.ts';
import type { BackupDrill } from '../drill-file/definition.ts';
import { composeFilesOf, isInBackup, patternOf } from '../drill-file/in-backup.ts';
import { storesOf } from '../locate/find-stored.ts';
import { lastNight } from '../locate/search/look-into.ts';

/** Beside the drills: for each project that needs none, its compose file in the backup, and why. */
export const WITHOUT_DRILL = 'without-drill.yml';

/** Projects that differ only by a tag have it after their path. */
export const keyOfProject = (pattern: string, source: StoreSource): string =>
  [pattern, ...tagsOf(source)].join(' ');

const tagsOf = (source: StoreSource): readonly string[] => ('tags' in source && source.tags) || [];

/** @throws DrillError `usage` */
export async function readWithoutDrill(base: string): Promise<Record<string, string>> {
  const name = join(base, WITHOUT_DRILL);
  if (!existsSync(name)) return {};
  const text = await readText(name);
  if (!/^[^#\s]/m.test(text)) return {};
  return parseYaml(z.record(z.string(), z.string()), text, { name, hint: 'Write `<path>: <why>` for each.' });
}

export interface NamedDrill {
  readonly name: string;
  readonly drill: BackupDrill;
}

/** @param drills all that are in the folder `base` @returns their compose files in the backup, with the tags that tell them apart */
export async function findWithoutDrill(drills: readonly NamedDrill[], base: string): Promise<string[]> {
  const known = drills.flatMap(({ drill: { from, ...fields } }) =>
    from && !('swarm-state' in from)
      ? composeFilesOf(fields)
          .filter(isInBackup)
          .map((file) => ({ pattern: patternOf(file), tags: tagsOf(from), from }))
      : [],
  );
  if (known.length === 0) return [];
  const excused = Object.keys(await readWithoutDrill(base));
  const open = storesOf(base);
  const found = new Set<string>();
  const withoutTags = (from: StoreSource): string => JSON.stringify({ ...from, tags: undefined });
  for (const [source, own] of groupBy(known, ({ from }) => withoutTags(from))) {
    const from = JSON.parse(source) as StoreSource;
    const { night } = lastNight(await (await open(from)).points());
    const hasTags = own.some(({ tags }) => tags.length > 0);
    const jobs = groupBy(
      night.filter(({ host }) => from.host === undefined || host === from.host),
      ({ host, series, tags }) => JSON.stringify([host, series, hasTags && tags]),
    );
    const patterns = new Set(own.flatMap(({ pattern }) => neighboursOf(pattern)));
    for (const [point] of jobs.values()) {
      if (!point) continue;
      const files = (await Promise.all([...patterns].map((pattern) => findIn(point, pattern)))).flat();
      const carried = point.tags ?? [];
      for (const { path } of files.filter((file) => isUsualName(posix.basename(file.path)))) {
        const isNamed = (pattern: string, tags: readonly string[]): boolean =>
          isSameFolder(pattern, path) && (tags.length === 0 || tags.some((tag) => carried.includes(tag)));
        const hasDrill =
          own.some(({ pattern, tags }) => isNamed(pattern, tags)) ||
          drills.some(({ name }) => name === posix.basename(posix.dirname(path)));
        const isExcused = excused.some((key) => {
          const [, pattern = '', tag] = /^(.*?\.ya?ml)(?: (.+))?$/i.exec(key) ?? [];
          return isNamed(pattern, tag === undefined ? [] : [tag]);
        });
        if (!hasDrill && !isExcused) found.add([path, ...(hasTags ? carried : [])].join(' '));
      }
    }
  }
  return [...found].sort();
}

/** The folder of a project has its name, or is in the one that has. */
function neighboursOf(pattern: string): string[] {
  const folders = partsOf(posix.dirname(pattern));
  const index = folders.length - (folders.at(-1) === 'code' ? 2 : 1);
  return [`/${[...folders.map((part, at) => (at === index ? '*' : part)), '*compose.y*ml'].join('/')}`];
}

function isSameFolder(pattern: string, path: string): boolean {
  const [wanted, parts] = [pattern, path].map((one) => partsOf(posix.dirname(one))) as [string[], string[]];
  return wanted.length === parts.length && wanted.every((part, index) => matches(part, parts[index] ?? ''));
}
