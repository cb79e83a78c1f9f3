// Has a server load what was restored before the service may start on it: that proves the files. Then the same server writes the other
// form, too: a service that keeps an AOF ignores a snapshot in its directory, and one without an AOF ignores that.
import { posix } from 'node:path';
import { finding } from '../../support/errors.ts';
import { step } from '../../support/trace.ts';
import { withSidecarServer, type SidecarServer } from '../../lab/containers/sidecar.ts';
import { operatorContainerCommand } from '../../lab/containers/operator-command.ts';
import type { Volume } from '../../lab/containers/volume.ts';
import { ANY_CLIENT, createClient, execProgram, parseInfo, type KeyValueClient } from './client.ts';
import { compareKeyspace, countContents, countKeys } from './contents.ts';
import type { AppendOnly, KeyValueMetadata } from './server.ts';

export interface LoadedKeys {
  /** How many keys the server had that was started on the restored files, in all databases. */
  readonly keys: number;
}

/**
 * Compares what the server has loaded with what the backup recorded.
 * @param restored `yes` for an AOF, `no` for a snapshot
 * @throws DrillError `not-loaded`, `restore-incomplete` with every difference
 */
export async function loadAndComplete(
  volume: Volume,
  metadata: KeyValueMetadata,
  restored: AppendOnly,
): Promise<LoadedKeys> {
  const load = () =>
    withLoadedServer(volume, metadata, restored, async (client, until) => {
      const keys = await verifyContents(client, metadata);
      await (restored === 'no' ? writeAof(client, until) : client.send(['SAVE']));
      return { keys };
    });
  const command = operatorContainerCommand(volume, {
    at: '/volume',
    image: metadata.image,
    argv: ['sh', '-c', completeScript(metadata, restored)],
  });
  return step('a server loads it', load, command);
}

/** What a server needs to know to load files. */
export type ServerFiles = Pick<
  KeyValueMetadata,
  'image' | 'owner' | 'path' | 'databases' | 'modules' | 'dbfilename' | 'appenddirname' | 'appendfilename'
> & {
  /** Whether it also loads the modules that the entry point of its image does. Default false: `modules` has all. */
  readonly hasModulesOfImage?: boolean;
};

/** Where images keep the modules with types of values: Redis 8, redis-stack, valkey-bundle. */
const MODULES = [
  '/usr/local/lib/redis/modules/*.so',
  ...['rejson', 'redisearch', 'redisbloom', 'redistimeseries', 'redisgraph'].map(
    (name) => `/opt/redis-stack/lib/${name}.so`,
  ),
  '/usr/lib/valkey/*.so',
];

/** As `execProgram('server')`, with these modules. One that is named already would stop the server. */
export const startWithModules = (patterns: readonly string[] = MODULES): string => `
for module in ${patterns.join(' ')}; do
  case " $* " in *" $module "*) continue ;; esac
  if [ -f "$module" ]; then set -- "$@" --loadmodule "$module"; fi
done
PATH=$PATH:/opt/redis-stack/bin
${execProgram('server')}`;

/** Starts a server without a network on the volume, and calls `use` when it has loaded the files. @throws DrillError `not-loaded` */
export function withLoadedServer<T>(
  volume: Volume,
  files: ServerFiles,
  appendonly: AppendOnly,
  use: (client: KeyValueClient, until: SidecarServer['until']) => Promise<T>,
): Promise<T> {
  const server = {
    image: files.image,
    user: files.owner,
    argv: [
      ...['sh', '-c', files.hasModulesOfImage ? startWithModules() : execProgram('server'), 'sh'],
      ...serverOptions(files, appendonly),
    ],
    volumes: { [volume.name]: '/volume' },
    signal: 'SIGTERM',
    code: 'not-loaded',
  };
  return withSidecarServer(volume.node, server, async ({ run, until }) => {
    const client = createClient((input) => run([...ANY_CLIENT, '-s', '/tmp/socket'], input));
    await until('the server to load its data', async () => {
      const { loading, loading_loaded_perc: percent } = await client.info('persistence');
      return loading === '0' ? { done: true } : { notYet: `${percent ?? 0} % loaded` };
    });
    return use(client, until);
  });
}

/** The service's own settings, as far as its data depends on them. */
const serverOptions = (
  { path, databases, modules, dbfilename, appenddirname, appendfilename }: ServerFiles,
  appendonly: AppendOnly,
): string[] => [
  ...modules.flatMap((file) => ['--loadmodule', file]),
  ...Object.entries({
    port: '0',
    unixsocket: '/tmp/socket',
    save: '',
    dir: `/volume/${path}`,
    databases,
    dbfilename,
    appendonly,
    // Redis 6 does not know this setting.
    ...(appenddirname !== 'appendonlydir' && { appenddirname }),
    appendfilename,
    // A command that is cut off is a damaged backup: a backup ends between two commands.
    'aof-load-truncated': 'no',
  }).flatMap(([name, value]) => [`--${name}`, value]),
];

async function verifyContents(client: KeyValueClient, { contents }: KeyValueMetadata): Promise<number> {
  const { contents: loaded, replies } = await countContents(
    client,
    ['INFO', 'stats'],
    ['INFO', 'persistence'],
  );
  const [stats = {}, persistence = {}] = replies.map((text) => parseInfo(String(text)));
  const expired = Number(stats['expired_keys'] ?? 0) + Number(persistence['rdb_last_load_keys_expired'] ?? 0);
  const differences = compareKeyspace(contents, loaded, expired);
  if (differences.length > 0)
    throw finding(`the restored data differs from the backup: ${differences.join('; ')}`, {
      code: 'restore-incomplete',
    });
  return countKeys(loaded);
}

/** Has a server that has loaded a snapshot write the AOF, which a service with `appendonly` loads instead. */
export async function writeAof(client: KeyValueClient, until: SidecarServer['until']): Promise<void> {
  await client.send(['CONFIG', 'SET', 'appendonly', 'yes']);
  await until('the server to write its AOF', async () => {
    const { aof_rewrite_in_progress, aof_rewrite_scheduled, aof_last_bgrewrite_status } =
      await client.info('persistence');
    if (aof_rewrite_in_progress !== '0' || aof_rewrite_scheduled !== '0')
      return { notYet: 'the server is writing it' };
    return aof_last_bgrewrite_status === 'ok'
      ? { done: true }
      : { giveUp: `its last rewrite ended with ${aof_last_bgrewrite_status}` };
  });
}

const WRITE = {
  yes: '$cli save',
  no: '$cli config set appendonly yes; while $cli info persistence | grep -Eq "aof_rewrite_(in_progress|scheduled):1"; do sleep 1; done',
};

/** What an operator types for the same effect. */
function completeScript(metadata: KeyValueMetadata, restored: AppendOnly): string {
  const { path, owner } = metadata;
  const options = serverOptions(metadata, restored).map((word) => word || '""');
  return [
    'program() { command -v valkey-$1 || command -v redis-$1; }',
    `$(program server) ${options.join(' ')} & cli="$(program cli) -s /tmp/socket"`,
    'until $cli ping | grep -q PONG; do kill -0 $! || exit 1; sleep 1; done',
    WRITE[restored],
    `$cli shutdown; wait; chown -R ${owner} ${posix.join('/volume', path)}`,
  ].join('; ');
}
