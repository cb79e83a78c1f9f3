// Reads a compose file that `init` has found in a backup, and works out what its drill has to say about it: name, folder, variables.
import { posix } from 'node:path';
import { salvageYaml } from '../../../support/yaml.ts';
import { type Backup, readBackedUp, readBackedUpVariables } from '../../backed-up/read-backed-up.ts';
import type { StackFacts, Variable } from '../../compose/facts.ts';
import { fieldsOf, textOf } from '../../compose/raw.ts';
import { placeholdersOf } from '../../compose/read-stack.ts';
import { inBackup } from '../../drill-file/in-backup.ts';
import { guessStackName } from '../init.ts';
import type { FoundProject } from './find-projects.ts';

export interface ReadProject extends FoundProject {
  /** A placeholder stands for each variable that has no value. */
  readonly stack: StackFacts;
  readonly variables: readonly Variable[];
  /** As the drill has it. */
  readonly envFile: string | undefined;
  /** Whether the drill has to say the name. */
  readonly isNamed: boolean;
  /** Set if the backup has the project elsewhere than its machine had. */
  readonly folder: string | undefined;
}

/** Platforms call the folder of each project alike, or give it a number. */
const SAYS_NOTHING = /^(?:\d*|v\d+|code|compose|volumes|data|__\w+__|.*\*.*)$/;
/** Portainer keeps the variables of a project there, and passes the file to Compose. */
const OF_PLATFORM = 'stack.env';

/** @param options.kind default: what the file is written for @throws DrillError as `readBackedUp` */
export async function readFound(
  found: FoundProject,
  {
    kind: given,
    ...backup
  }: Pick<Backup, 'base' | 'open'> & { readonly kind: 'stack' | 'project' | undefined },
): Promise<ReadProject> {
  const { pattern, source } = found;
  const content = fieldsOf(salvageYaml(found.text));
  const kind = given ?? (isForSwarm(content) ? 'stack' : 'project');
  const isPlain = !SAYS_NOTHING.test(posix.basename(posix.dirname(pattern)));
  const own = kind === 'project' && (isPlain || textOf(content.name) !== '');
  const name = own
    ? undefined
    : isPlain
      ? guessStackName(pattern)
      : findName(found, Object.keys(fieldsOf(content.volumes)));
  // What a tool has put into a folder of its own was elsewhere on the machine.
  const folder = /\/__\w+__\//.test(pattern) ? `/opt/stacks/${name ?? textOf(content.name)}` : undefined;
  const from = { ...backup, from: source, folder, at: undefined };
  const read = (env: Readonly<Record<string, string>>): Promise<StackFacts> =>
    readBackedUp({ kind, name, files: inBackup(pattern) }, env, from);
  const bare = await read({});
  const { path = '' } = bare.backedUp ?? {};
  const beside = (kind === 'stack' ? [OF_PLATFORM, '.env'] : [OF_PLATFORM]).find((one) =>
    found.files.has(posix.join(path, one)),
  );
  const envFile = beside && inBackup(posix.join(posix.dirname(pattern), beside));
  const values = envFile ? await readBackedUpVariables(envFile, from) : {};
  const filled = envFile ? await read(values) : bare;
  const { variables } = filled;
  const placeholders = placeholdersOf(variables);
  // A placeholder is no port and no time.
  const stack =
    Object.keys(placeholders).length === 0
      ? filled
      : await read({ ...placeholders, ...values }).catch(() => filled);
  return { ...found, stack, variables, envFile, isNamed: name !== undefined, folder };
}

const isForSwarm = ({ services, networks }: Readonly<Record<string, unknown>>): boolean =>
  Object.values(fieldsOf(networks)).some((one) => fieldsOf(one).driver === 'overlay') ||
  Object.values(fieldsOf(services))
    .map((one) => fieldsOf(fieldsOf(one).deploy))
    .some(
      ({ placement, labels, mode }) => placement !== undefined || labels !== undefined || mode === 'global',
    );

/** In this order: the only name before all its volumes, its tag, the nearest folder above it that has a name. */
function findName({ pattern, source, files }: FoundProject, volumes: readonly string[]): string {
  const folders = new Set(
    [...files.values()].flatMap(({ file }) => (file.type === 'directory' ? posix.basename(file.path) : [])),
  );
  const [first] = volumes;
  const prefixes = [...folders]
    .flatMap((one) =>
      first !== undefined && one.endsWith(`_${first}`) ? one.slice(0, -first.length - 1) : [],
    )
    .filter((prefix) => volumes.every((volume) => folders.has(`${prefix}_${volume}`)));
  const [tag] = ('tags' in source && source.tags) || [];
  const parts = posix.dirname(pattern).split('/');
  // A number tells the projects of a platform apart, whatever is above it.
  const above = parts.findLast((part) => /^\d+$/.test(part) || !SAYS_NOTHING.test(part));
  const name =
    (prefixes.length === 1 ? prefixes[0] : undefined) ?? tag?.split(/[:=/]/).at(-1) ?? above ?? 'project';
  return name
    .toLowerCase()
    .replaceAll(/[^a-z0-9_-]+/g, '-')
    .replace(/^[_-]+/, '');
}
