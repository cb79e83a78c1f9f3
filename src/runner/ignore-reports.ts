// Keeps reports out of the user's git repository. The ledger branch and CI artifacts do not depend on what git ignores.
import { mkdir, readdir } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { MANIFEST_NODES } from '../pipeline/verify/trends/manifest-nodes.ts';
import { PARTS } from '../pipeline/verify/trends/parts/memory.ts';
import { CONTENTS } from '../pipeline/verify/trends/remembered.ts';
import { LEDGER_FILE, LEDGER_HEAD_FILE } from '../records/evidence/format/files.ts';
import { NOTIFICATIONS_FILE } from '../records/nights/notify/record.ts';
import { excludeFromGit, ignoreDirectory } from '../support/git-ignore.ts';

/** The directory of a run. Both git and `RegExp` read this pattern. */
const RUN = '[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T[0-9][0-9]-[0-9][0-9]-[0-9][0-9]Z';
const FILES = [LEDGER_FILE, LEDGER_HEAD_FILE, NOTIFICATIONS_FILE, 'latest', 'index.html', 'baseline.json'];
const DIRECTORIES = [CONTENTS, PARTS, MANIFEST_NODES, 'dumps', 'rehearsals', 'restores', 'vitest', 'watch'];
const NAMES = [...FILES, ...DIRECTORIES];

const isOwn = (name: string): boolean => NAMES.includes(name) || new RegExp(`^${RUN}`).test(name);

/**
 * Creates the directory, and makes git ignore it. If it also holds the user's own files, only the names of
 * reports are excluded.
 */
export async function ignoreReports(reports: string): Promise<void> {
  await mkdir(reports, { recursive: true });
  const isAroundProject = relative(reports, '.').split(sep)[0] !== '..';
  if (!isAroundProject && (await readdir(reports)).every(isOwn)) await ignoreDirectory(reports);
  else await excludeFromGit(join(reports, LEDGER_FILE), [`${RUN}*`, ...NAMES]);
}
