// swarm-drill clean, without --old-runs: removes folders with keys, logins and data that killed runs and earlier releases left on this machine.
import { removeEarlierKeys } from '../../sources/archives/earlier-keys.ts';
import { sweepPrivateFolders } from '../../support/private-folder.ts';

/** Names what earlier releases left. @returns how many folders of killed runs it removed */
export async function cleanSecrets(): Promise<number> {
  const { removed, left } = await removeEarlierKeys();
  for (const path of removed) console.log(`removed: ${path}: a key that an earlier release left`);
  for (const reason of left) console.log(`skipped: ${reason}; remove it if nobody needs it`);
  return sweepPrivateFolders();
}
