// What the jobs that `ci init` writes need so that the drills can read their backups: programs, and files that no checkout has.
import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Drill } from '../../../drill/plan.ts';
import type { MachineNeeds } from '../../../drill/conditions.ts';
import { findNotIgnored } from '../../../support/git-ignore.ts';
import { pathInShell } from '../../../support/program/shell.ts';
import type { CiKind } from './kinds.ts';

/** A file that a job gets from its CI system. */
export interface SecretFile {
  /** Of the secret, the variable and the credential that have its contents. */
  readonly name: string;
  /** Where the job writes it, as a word of its shell. */
  readonly path: string;
  /** Whether it ends with a line break, which GitHub removes from a secret: a value may be wrong with it, and a key without it. */
  readonly isText: boolean;
  /** The same for people, or what it has to contain. */
  readonly file: string;
}

/** Of all drills together. */
export interface JobNeeds extends Omit<MachineNeeds, 'files'> {
  readonly secrets: readonly SecretFile[];
  /** Those of them that git does not ignore: they may only wait for their first commit. */
  readonly uncommitted: readonly string[];
  /** Files outside of the project, where a job has nothing. */
  readonly outside: readonly string[];
}

/** @param directory of the project */
export async function findJobNeeds(drills: readonly Drill[], directory: string): Promise<JobNeeds> {
  const all = await Promise.all(drills.map(async ({ plan }) => plan.ofMachine?.()));
  const needs = all.filter((one) => one !== undefined);
  const every = (field: 'packages' | 'files' | 'variables' | 'directories'): string[] =>
    [...new Set(needs.flatMap((one) => one[field]))].sort();
  const isOutside = (file: string): boolean => relative(directory, file).startsWith('..');
  const inside = every('files').flatMap((file) => (isOutside(file) ? [] : relative(directory, file)));
  const names = inside.map(nameOf);
  return {
    packages: every('packages'),
    variables: every('variables'),
    directories: every('directories'),
    usesSsh: needs.some(({ usesSsh }) => usesSsh),
    hasFetch: needs.some(({ hasFetch }) => hasFetch),
    secrets: inside.map((file, index) => {
      const name = names[index] ?? '';
      const isFirst = names.indexOf(name) === index;
      return {
        name: isFirst ? name : `${name}_${index}`,
        path: pathInShell(file),
        file,
        isText: endsWithBreak(join(directory, file)),
      };
    }),
    uncommitted: await findNotIgnored(inside, directory),
    outside: every('files').filter(isOutside),
  };
}

/** GitHub allows capital letters, digits and `_` in the names of secrets. */
const nameOf = (file: string): string =>
  `SWARM_DRILL_FILE_${file
    .toUpperCase()
    .replaceAll(/[^A-Z0-9]+/g, '_')
    .replaceAll(/^_|_$/g, '')}`;

const endsWithBreak = (file: string): boolean =>
  !existsSync(file) || readFileSync(file, 'latin1').endsWith('\n');

/** A machine that is new each night has no key of its own. */
const SSH: readonly SecretFile[] = [
  {
    name: 'SWARM_DRILL_SSH_KEY',
    path: '~/.ssh/id_ed25519',
    isText: true,
    file: 'a private SSH key with read access to the backups',
  },
  {
    name: 'SWARM_DRILL_SSH_KNOWN_HOSTS',
    path: '~/.ssh/known_hosts',
    isText: true,
    file: 'the output of `ssh-keyscan` for the backup server',
  },
];

/** Returns the files that the templates of a kind put in place. */
export const secretsOf = (kind: CiKind, { secrets, usesSsh }: JobNeeds): readonly SecretFile[] =>
  usesSsh && (kind === 'github' || kind === 'gitlab') ? [...secrets, ...SSH] : secrets;
