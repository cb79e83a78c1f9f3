// Every `from` of a drill file.
import type { BackupDrill, Source } from '../../../project/drill-file/definition.ts';

/** Returns the drill with each source replaced. @param replace also gets the source's field, such as `restore.db.from` */
export function mapSources(
  drill: BackupDrill,
  replace: (source: Source, where: string) => Source,
): BackupDrill {
  const inEntry = <T>(entry: T, prefix: string): T => {
    const { from } = entry as { readonly from?: Source };
    return from ? { ...entry, from: replace(from, `${prefix}from`) } : entry;
  };
  const inEach = <T>(entries: Readonly<Record<string, T>>, field: string): Record<string, T> =>
    Object.fromEntries(
      Object.entries(entries).map(([name, entry]) => [name, inEntry(entry, `${field}.${name}.`)]),
    );
  return {
    ...inEntry(drill, ''),
    restore: inEach(drill.restore, 'restore'),
    ...(drill.swarm && { swarm: inEntry(drill.swarm, 'swarm.') }),
    ...(drill.copies && { copies: inEach(drill.copies, 'copies') }),
  };
}

export function listSources(drill: BackupDrill): { readonly source: Source; readonly where: string }[] {
  const found: ReturnType<typeof listSources> = [];
  mapSources(drill, (source, where) => {
    found.push({ source, where });
    return source;
  });
  return found;
}
