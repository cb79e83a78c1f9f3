// Reads a project or stack whose files are in the backup. Its facts have the paths of the machine that was backed up.
import { posix } from 'node:path';
import { splitAtTar } from '../../../sources/archives/inside.ts';
import { DrillError, reworded, usage } from '../../../support/errors.ts';
import { knowNames } from '../../../support/redaction/names.ts';
import { controlsPrograms } from '../../../project/compose/docker-environment.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { mapTexts } from '../../../project/compose/load-compose-files.ts';
import { readComposeProject } from '../../../project/compose/project/read-project.ts';
import { namesIn, readStack } from '../../../project/compose/read-stack.ts';
import { isInBackup, patternOf } from '../../../project/drill-file/in-backup.ts';
import { type Backup, findFile, questionOf } from './find-file.ts';
import { oncePerRun } from './run-folder.ts';
import { takeFiles } from './take-files.ts';

interface Named {
  readonly kind: 'project' | 'stack';
  /** Default: the one that Compose gives a project. */
  readonly name: string | undefined;
  /** As the drill file has them. */
  readonly files: string | readonly string[];
}

/** Where Dockge has projects. For one whose path in the backup has a date, or is in an archive. */
const USUAL_PLACE = '/opt/stacks';

/** @throws DrillError as `findItem`, `takeFiles`, `readComposeProject` and `readStack` */
export async function readBackedUp(
  { kind, name, files }: Named,
  env: Readonly<Record<string, string>>,
  backup: Backup,
): Promise<StackFacts> {
  if (![files].flat().every(isInBackup))
    throw usage(
      'the drill file mixes local compose files with compose files from the backup (paths that start with `backup:`)',
      'Under `compose` or `stack` in the drill file, start every path with `backup:`, or none of them.',
    );
  const patterns = [files].flat().map((one) => posix.resolve('/', patternOf(one)));
  const [first = ''] = patterns;
  const pattern = posix.dirname(first);
  const isPlain = !/[*?]/.test(pattern) && pattern !== '/' && splitAtTar(first) === undefined;
  const folder = posix.resolve(
    backup.folder ?? (isPlain ? pattern : posix.join(USUAL_PLACE, name ?? nameIn(pattern))),
  );
  const named =
    typeof files === 'string' && kind === 'project'
      ? undefined
      : patterns.map((one) => posix.join(folder, posix.relative(pattern, one)));
  const { root, composeFiles, ...taken } = await oncePerRun(
    [questionOf(backup), patterns, folder, named, env],
    async (into) => {
      const item = await findFile(first, backup);
      return {
        ...(await takeFiles({ item, folder, named, env, isProject: kind === 'project' }, into)),
        path: posix.dirname(item.path),
      };
    },
  );
  const asOnMachine = (text: string): string => text.replaceAll(root, '');
  const paths = composeFiles.map((path) => root + path);
  const read = await (
    kind === 'stack'
      ? readStack(name ?? '', paths, env)
      : readComposeProject(paths, env, name, { readsBuilds: false })
  ).catch((error: unknown) => {
    throw error instanceof DrillError ? reworded(error, asOnMachine(error.message)) : error;
  });
  const stack = mapTexts(read, asOnMachine) as StackFacts;
  requireHarmless(stack.project?.values ?? {}, first);
  knowNames([...taken.files.map(({ path }) => path), ...stack.services.flatMap(namesIn)]);
  return { ...stack, backedUp: { folder, pattern, root, ...taken } };
}

const nameIn = (pattern: string): string =>
  pattern.split('/').findLast((part) => /^[\w-]+$/.test(part)) ?? 'project';

/** @param values those of secrets and configs, which become the environment of Compose @throws DrillError `usage` */
function requireHarmless(values: Readonly<Record<string, string>>, file: string): void {
  const names = Object.keys(values).filter(controlsPrograms);
  if (names.length > 0)
    throw usage(
      `${file} in the backup takes a secret or config from the environment variable ${names.join(', ')}, but that name is not allowed`,
      `For safety, a compose file from a backup may not use variable names that Docker, Git, the shell or similar programs read. In production, rename the variable, e.g. to APP_${names[0] ?? ''}, and make a new backup. Or review the compose file, copy it to this machine, and set \`compose\` in the drill file to that copy.`,
    );
}
