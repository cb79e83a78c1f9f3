// The server that is backed up: what a restore needs to know about it, and what makes a backup of its data files useless.
import { posix } from 'node:path';
import { finding } from '../../support/errors.ts';
import { findDataDirectory } from '../../lab/containers/data-directory.ts';
import { execInTask, type ServiceTask } from '../../lab/containers/task.ts';
import { countContents, fieldOf, holdsNothing, type KeyValueContents } from './contents.ts';
import type { ServiceClient } from './client.ts';

/** Settings that its data depends on. */
const SETTINGS = ['dir', 'dbfilename', 'appendonly', 'appenddirname', 'appendfilename', 'databases'] as const;

/** Where the server's files are and what they are called, and the settings that its data depends on. */
export type ServerDescription = Awaited<ReturnType<typeof describeServer>>;

/** What the server held at the moment of the backup. */
export type Held = {
  readonly contents: KeyValueContents;
  /** The file that the server appended to its AOF then, and how many of its bytes belong to the backup. */
  readonly end?: { readonly file: string; readonly bytes: number };
};

export type KeyValueMetadata = ServerDescription & Held;

/** @throws DrillError `empty-server`, `modules-loaded`, `cluster-mode` before anything is stored */
export async function describeServer(client: ServiceClient) {
  const modules = await requireSupported(client);
  const settings = await client.settings(...SETTINGS);
  const { dir, appendonly, ...others } = settings as Record<(typeof SETTINGS)[number], string>;
  const { aclfile = '' } = await client.settings('aclfile');
  const { config_file: configuration = '' } = await client.info('server');
  return {
    ...(await findDataDirectory(client.task, dir)),
    ...others,
    /** The data directory in the container. */
    dir,
    appendonly: appendonly as AppendOnly,
    /** `appendonly` as its command starts it. */
    startsWith: await readStartMode(client.task, configuration),
    /** Files of modules that its data may need. */
    modules,
    /**
     * Its ACL file and a configuration that it rewrites, if they are in the data directory, and relative to that. They would be lost with
     * it, and the server does not start without them.
     */
    settingsFiles: [aclfile, configuration]
      .filter((file) => file !== '')
      .map((file) => posix.relative(dir, posix.resolve(dir, file)))
      .filter((file) => !file.startsWith('../')),
  };
}

/**
 * Expects data that any server of its image can load. Returns the files of its modules.
 * @throws DrillError `modules-loaded`, `cluster-mode`, `empty-server`
 */
export async function requireSupported(client: ServiceClient): Promise<string[]> {
  const { service, node, id } = client.task;
  const [modules] = (await client.send(['MODULE', 'LIST'])) as [readonly unknown[]];
  // Built-in modules have no file: `lua` of Valkey 9.1, `vectorset` of Redis 8.
  const files = modules.map((module) => fieldOf(module, 'path')).filter((path) => path.includes('/'));
  const { Mounts } = await node.engine.containers.inspect(id);
  const mounted = files.filter((path) =>
    Mounts.some(({ Destination }) => path.startsWith(`${Destination}/`)),
  );
  if (mounted.length > 0)
    throw finding(
      `${service}: the server has loaded modules that are not in its image (${mounted.join(', ')})`,
      {
        code: 'modules-loaded',
        node: node.name,
        hint: 'Add the modules to the image, because a server without the modules cannot load the data that they store. Or back up the volume while the server is stopped.',
      },
    );
  if ((await client.info('cluster'))['cluster_enabled'] === '1')
    throw finding(
      `${service}: the server is a member of a cluster, and holds only some of the cluster's keys`,
      {
        code: 'cluster-mode',
        node: node.name,
        hint: 'Stop each member of the cluster, and back up its volume while the member is stopped. The volume holds the cluster configuration as well as the data.',
      },
    );
  const { contents } = await countContents(client);
  if (holdsNothing(contents))
    throw finding(`${service}: the server has no keys and no functions, so there is nothing to back up`, {
      code: 'empty-server',
      node: node.name,
      hint: 'Check that this is the service that the application writes to.',
    });
  return files;
}

/** The setting `appendonly`: whether a server reads and writes an AOF. */
export type AppendOnly = 'yes' | 'no';

/** Returns the value of a setting in a command or a configuration; the last one counts. */
export const settingIn = (text: string, name: string): string | undefined =>
  [...text.matchAll(new RegExp(`(?:^\\s*|--)${name}["'\\s]+([^\\s"']+)`, 'gim'))].at(-1)?.[1];
export const appendOnlyIn = (text: string): AppendOnly | undefined =>
  settingIn(text, 'appendonly')?.toLowerCase() as AppendOnly | undefined;

const READ = 'cat "$0"; sed -n "s/^ *include  *//p" "$0" | xargs -r sh -c \'cat $*\' sh';

/**
 * Returns how the container's command starts the server. Options come before what its configuration says. CONFIG SET changes only the server
 * that runs, so what that one writes may not be what the next one reads.
 */
async function readStartMode(task: ServiceTask, configuration: string): Promise<AppendOnly> {
  const { Path, Args } = await task.node.engine.containers.inspect(task.id);
  const inCommand = appendOnlyIn([Path, ...Args].join(' '));
  if (inCommand !== undefined || configuration === '') return inCommand ?? 'no';
  const { output } = await execInTask(task, ['sh', '-c', READ, configuration], { code: 'no-settings' });
  return appendOnlyIn(output) ?? 'no';
}

/** Returns one sentence for each thing that is wrong although the backup succeeds, while the server still exists. */
export async function readSourceWarnings(
  { task, info }: ServiceClient,
  { appendonly, startsWith }: ServerDescription,
): Promise<string[]> {
  const { master_link_status: link = 'up', master_link_down_since_seconds: seconds = '0' } =
    await info('replication');
  const warnings = [];
  if (link !== 'up') warnings.push(`is a replica that has had no connection to its primary for ${seconds} s`);
  if (startsWith !== appendonly)
    warnings.push(
      `runs with appendonly ${appendonly}, but its command starts it with ${startsWith}: after a restart, the server will not load the data that it writes now`,
    );
  return warnings.map((warning) => `${task.service}: ${warning}`);
}
