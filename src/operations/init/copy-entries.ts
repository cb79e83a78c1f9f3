// Proposes `copies` for the files with secrets that only this machine has, so that the first drill is not inconclusive because of them.
import type { StackFacts } from '../../project/compose/facts.ts';
import { findCopies, isLost } from '../../pipeline/locate/copies/find-copies.ts';
import { listNeededFiles } from '../../pipeline/locate/copies/needed-files.ts';
import { isSameText } from '../../pipeline/locate/copies/variables.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import { storesOf } from '../../pipeline/locate/find-stored.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import type { Entry } from './drill-text.ts';

/** @param envFile as the drill has it @param base directory of the drill file */
export async function proposeCopies(
  stack: StackFacts,
  stored: Sources,
  envFile: string | undefined,
  base: string,
): Promise<Entry[]> {
  const drill = {
    from: stored.from,
    restore: {},
    expect: [],
    'leave-out': {},
    ...(envFile !== undefined && { env: envFile }),
  } as BackupDrill;
  const read = { drill, base, stacks: [stack], leftOut: new Set<string>(), targets: [] };
  const needed = (await listNeededFiles(read)).filter(({ hasSecrets }) => hasSecrets);
  const copies = await findCopies(needed, {
    ...read,
    stored: [],
    options: { base, rpo: undefined, open: storesOf(base) },
  });
  const entries: Entry[] = [];
  for (const [index, { name, path, content }] of needed.entries()) {
    const copy = copies[index];
    const inBackup = copy && isLost(copy) ? await stored.readNamesakes?.(path) : undefined;
    if (inBackup?.every((one) => !isSameText(content, one)))
      entries.push({
        name,
        value: 'TODO-where',
        todo: 'it has secrets, and neither git nor the backup has it: where a copy is kept, such as "in the password manager"',
      });
  }
  return entries;
}
