// Reads a project or stack whose files are in the backup. Its facts have the paths of the machine that was backed up.
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { openDecrypted } from '../../store/archives/decrypt.ts';
import { splitAtTar } from '../../store/archives/inside.ts';
import type { StoredItem } from '../../store/store.ts';
import { parseEnvFile } from '../../support/env-file.ts';
import { DrillError, reworded, usage } from '../../support/errors.ts';
import { decodeText } from '../../support/read-text.ts';
import { knowNames } from '../../support/redaction/names.ts';
import type { StackFacts } from '../compose/facts.ts';
import { mapTexts } from '../compose/load-compose-files.ts';
import { readComposeProject } from '../compose/project/read-project.ts';
import { namesIn, readStack } from '../compose/read-stack.ts';
import type { Source } from '../drill-file/definition.ts';
import { isInBackup, patternOf } from '../drill-file/in-backup.ts';
import { findItem, type FindOptions } from '../locate/find-stored.ts';
import { oncePerRun } from './run-folder.ts';
import { takeFiles } from './take-files.ts';

export interface Backup extends Pick<FindOptions, 'base' | 'at' | 'open'> {
  readonly from: Source | undefined;
  /** As in the drill file. */
  readonly folder: string | undefined;
}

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
    throw usage('some compose files are in the backup, and some are not', 'Take all from the same place.');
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
    [questionOf(backup), patterns, folder, named],
    async (into) => {
      const item = await findFile(first, backup);
      return { ...(await takeFiles({ item, folder, named }, into)), path: posix.dirname(item.path) };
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
  return { ...stack, backedUp: { folder, pattern, root, path: taken.path, files: taken.files } };
}

const nameIn = (pattern: string): string =>
  pattern.split('/').findLast((part) => /^[\w-]+$/.test(part)) ?? 'project';

const questionOf = ({ base, from, at }: Backup): unknown => [base, from, at];

/** Compose files stay the same for years, so no RPO applies. */
async function findFile(pattern: string, { from, base, at, open }: Backup): Promise<StoredItem> {
  if (!from || 'swarm-state' in from)
    throw usage(`${pattern} is in the backup, and the drill names no store`, 'Add `from`.');
  if (from.fetch !== undefined)
    throw usage(
      `${pattern} is needed before \`fetch\` runs`,
      'Run that command before swarm-drill, and remove `fetch` from the drill.',
    );
  const item = await findItem(from, pattern, { base, at, open, rpo: undefined, withNear: 'folder' });
  if (item.kind !== 'file') throw usage(`${item.path} of the backup is a folder`, 'Name the file in it.');
  return item;
}

/** Reads a file of the drill's `env`. @param written as the drill file has it @throws DrillError as `findItem` */
export const readBackedUpVariables = (written: string, backup: Backup): Promise<Record<string, string>> =>
  oncePerRun([questionOf(backup), written], async () => {
    const item = await findFile(patternOf(written), backup);
    const values = parseEnvFile(decodeText(await buffer(await openDecrypted(item)), item.path), item.path);
    requireHarmless(values, item.path);
    return values;
  });

/** Docker, a shell or the loader of programs would act on these. */
const OF_PROGRAMS =
  /^(?:PATH|HOME|PWD|ENV|IFS|TMPDIR|PS4|SHELLOPTS|GCONV_PATH|GODEBUG)$|^(?:LD_|DYLD_|BASH|DOCKER_(?:HOST|CONTEXT|CONFIG|CERT|CLI|TLS)|BUILDX_|SSH_A|XDG_|GIT_(?:SSH|CONFIG|EXEC)|COMPOSE_(?!PROFILES$|PROJECT_NAME$))/;

/** @param values become the environment of Docker's programs @throws DrillError `usage` */
function requireHarmless(values: Readonly<Record<string, string>>, file: string): void {
  const names = Object.keys(values).filter((name) => OF_PROGRAMS.test(name));
  if (names.length > 0)
    throw usage(
      `${file} of the backup sets ${names.join(', ')}, which would change what Docker runs here`,
      'Write the values that the project needs into `env` of the drill.',
    );
}
