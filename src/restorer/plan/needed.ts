// The paths of this computer that a restore reads or writes while it runs. They stay in place, also inside a restore target such as `.:/app`.
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { listLocalPaths } from '../../pipeline/plan/machine-needs.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { findReferencedFiles } from '../../project/compose/project/project-files.ts';
import { PACKAGE, PROJECT } from '../../support/project.ts';
import type { FoundBackup } from '../found-backup.ts';

export async function listNeeded(read: ReadDrill, found: FoundBackup, reports: string): Promise<string[]> {
  // The others are read from the backup.
  const stacks = read.stacks.filter(({ backedUp }) => !backedUp);
  const optional = [
    ...['drills', 'package.json', 'package-lock.json', 'node_modules', '.git'].map((name) =>
      join(PROJECT, name),
    ),
    ...stacks.flatMap(({ files: [file = ''] }) => join(dirname(file), '.git')),
  ];
  const all = [
    read.file,
    PACKAGE,
    resolve(reports),
    ...optional.filter((path) => existsSync(path)),
    ...(await Promise.all(stacks.map((stack) => listOwnFiles(stack, read.env)))).flat(),
    ...(await listLocalPaths(read.drill, read.base)),
    ...read.images.flatMap(({ archives = [] }) => archives),
    ...found.ofProject.map(({ path }) => path),
  ];
  return [...new Set(all.flatMap((path) => (existsSync(path) ? [path, realpathSync(path)] : path)))];
}

/** Returns the files that Docker reads to deploy it: compose files, env files, and the files of secrets and configs. */
export const listOwnFiles = async (
  { files, envFiles, secrets, configs, project }: StackFacts,
  env: ReadDrill['env'],
): Promise<string[]> => [
  ...files,
  ...envFiles,
  ...(project ? await findReferencedFiles(files, env) : []),
  ...[...secrets, ...configs].flatMap(({ file }) => file ?? []),
];
