// Where the field `place` of a runbook or backup script puts the files of this machine on the manager.
import { realpath } from 'node:fs/promises';
import { posix } from 'node:path';
import { resolvePath } from '../../sources/tool.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import { isWithin } from '../../project/mounts/project.ts';

export type WithPlace = Pick<NonNullable<BackupDrill['runbook']>, 'place'>;

/** Returns where `place` puts a file of this machine. A script may look for other files beside itself. */
export async function findPlaced(file: string, fields: WithPlace, base: string): Promise<string | undefined> {
  const real = await realpath(file);
  const found = (await listPlaced(fields, base)).find(({ source }) => isWithin(real, source));
  return found && posix.join(found.path, posix.relative(found.source, real));
}

/** Returns the files and folders of this machine in `place`, each with its path on the manager. */
export async function listPlaced({ place }: WithPlace, base: string) {
  const all = Object.entries(place).map(async ([path, from]) => {
    if (typeof from !== 'string') return [];
    const source = await realpath(resolvePath(base, from)).catch(() => undefined);
    return source === undefined ? [] : [{ path, source }];
  });
  return (await Promise.all(all)).flat();
}
