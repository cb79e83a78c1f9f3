// Checks that the files of a database were not copied while its server wrote them. Such a copy often starts, and may lack any page.
import { LIVE_COPY_TESTS } from '../../../databases/all.ts';
import type { Database } from '../../../databases/database.ts';
import { databaseOf } from '../../../databases/recognise.ts';
import type { CopiedFiles } from '../../../databases/physical-backup.ts';
import type { Check, Observation } from '../../../model/check.ts';
import { isTyped } from '../../../project/drill-file/load-target.ts';
import { readEntry } from '../../../sources/read-entry.ts';
import type { StoredItem } from '../../../sources/store.ts';
import { isTar } from '../../../support/file-extensions.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { readPast } from '../application/findings.ts';
import { findCopied } from './copied-databases.ts';
import { type CheckContext, remembering, type RestoredStacks } from './restored.ts';
import { aboutCopy, describeCopy, found } from './wording/copy-consistent.ts';

export const copiesAreConsistent = (restored: RestoredStacks, context: CheckContext): Check[] =>
  restored.found.stored.flatMap((one): Check[] => {
    const { name } = one.target;
    const server = serverOf(one, restored);
    const hasLiveCopy = LIVE_COPY_TESTS[server?.kind ?? ''];
    if (!server || !hasLiveCopy) return [];
    const observe = async (): Promise<Observation> => {
      const isLive = await hasLiveCopy(await openFiles(one.item));
      const past = await readPast(`/copy/${name}`, remembering(restored, context));
      const thing = `${name}/snapshot`;
      const doubt = found('stored-copy-of-running-server', { subject: name, server: server.name });
      return past.conclude({
        findings: isLive ? [past.settle({ ...doubt, thing, is: 'doubt', number: 1 })] : [],
        usual: {},
        sound: isLive ? [] : [thing],
        compared: 1,
        detail: describeCopy({ isAccepted: isLive }),
      });
    };
    return [
      { kind: 'copy-consistent', subject: name, ...aboutCopy(name), required: true, covers: [], observe },
    ];
  });

/** Returns the server that starts on these files: they fill its volume, or a command of the user's gets them while it is stopped. */
function serverOf({ target, item, mounted }: StoredTarget, restored: RestoredStacks): Database | undefined {
  const isUnpacked = target.kind === 'load' && isTyped(target.by) && target.by.stopped;
  const service =
    isUnpacked && (item.kind === 'directory' || isTar(item.path))
      ? target.service
      : findCopied(restored).find(({ name }) => name === target.name)?.service;
  return service && !mounted ? databaseOf(service) : undefined;
}

async function openFiles(item: StoredItem): Promise<CopiedFiles> {
  const folder = (await item.asFolder?.()) ?? item;
  const files = Iterator.from(folder.entries).filter(({ type }) => type === 'file');
  return { paths: new Set(files.map(({ path }) => path)), read: (path: string) => readEntry(folder, path) };
}
