// Copies that the project itself shows: a file in git, and one that a job of `ci init` writes from a secret.
import { globSync } from 'node:fs';
import { readFile, realpath } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { pathInShell } from '../../../support/program/shell.ts';
import { findRepository, readClone, readCommitted } from '../../../project/mounts/clone.ts';
import type { NeededFile } from './needed-files.ts';
import { decodeLoosely } from '../../../support/decode-text.ts';

/** Returns the file as the last commit has it. Of a link, what it leads to counts. @throws DrillError if git can't be asked */
export async function readFromGit({ path, content }: NeededFile): Promise<Buffer | undefined> {
  const real = await realpath(path);
  const top = await findRepository(dirname(real));
  if (top === undefined) return undefined;
  const [committed] = (await readClone(top, [real])).files;
  return committed && (committed.otherIn === undefined ? content : readCommitted(committed.otherIn, real));
}

/** People rename the jobs, and merge them into their own. */
const JOBS = ['.github/workflows/*.y*ml', '.gitlab/*.y*ml', '.gitlab-ci.yml', 'Jenkinsfile*'];

/** Returns the name of the secret from which a job writes the file. @param base directory of the drill file */
export async function findCiSecret({ path }: NeededFile, base: string): Promise<string | undefined> {
  // The project is one of the folders above the drill, and its jobs are there or at the top of the repository.
  const folders = [base];
  for (const folder of folders) if (dirname(folder) !== folder) folders.push(dirname(folder));
  const words: string[] = [];
  for (const cwd of folders) {
    words.push(RegExp.escape(pathInShell(relative(cwd, path))));
    const writes = new RegExp(
      `^[^#\\n]*\\b(SWARM_DRILL_FILE_\\w+).*[ >](?:${words.join('|')})(?![^\\s'";])`,
      'm',
    );
    for (const job of JOBS.flatMap((pattern) => globSync(pattern, { cwd }))) {
      const [, secret] = writes.exec(await readFile(join(cwd, job)).then(decodeLoosely, () => '')) ?? [];
      if (secret !== undefined) return secret;
    }
  }
  return undefined;
}
