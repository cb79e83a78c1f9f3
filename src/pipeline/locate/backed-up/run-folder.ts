// Where a run has the files that it has taken from backups. The processes of its drills find them there, and need not ask the store again.
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { once } from '../../../support/once.ts';
import { createPrivateFolder } from '../../../support/private-folder.ts';
import { sha256 } from '../../../support/sha256.ts';

const SHARED = 'SWARM_DRILL_BACKED_UP';

const inherited = process.env[SHARED];
const ownFolder = once(
  async (): Promise<string> => (process.env[SHARED] = (await createPrivateFolder()).path),
);

/**
 * Returns what the process of the run has made for the same question; that process itself always asks the store.
 * @param make gets an empty folder that only this user can read, and that goes with the run. It returns plain data
 */
export async function oncePerRun<T>(question: unknown, make: (folder: string) => Promise<T>): Promise<T> {
  const name = `${sha256(JSON.stringify(question))}.json`;
  const known = inherited && (await readFile(join(inherited, name), 'utf8').catch(() => undefined));
  if (known) return JSON.parse(known) as T;
  const folder = await ownFolder();
  const made = await make(await mkdtemp(join(folder, 'files-')));
  await writeFile(join(folder, name), JSON.stringify(made));
  return made;
}
