// A snapshot that someone else took of Valkey or Redis, put into the volume of a service before that starts.
import type { Readable } from 'node:stream';
import { DrillError, finding } from '../../support/errors.ts';
import { fillDirectory, writeTo } from '../container/data-directory.ts';
import { openDump } from '../container/dump-format.ts';
import { prepareVolume, runInVolume, type ServiceVolume } from '../container/volume.ts';
import { harmlessOfDatabase } from '../../support/said/database.ts';
import { withLoadedServer, writeAof } from './load.ts';
import { settingIn } from './server.ts';

/** What a server calls its files unless it is told otherwise. */
const NAMES = { dbfilename: 'dump.rdb', appenddirname: 'appendonlydir', appendfilename: 'appendonly.aof' };
/** More than any service has: it is up to that server whether they are too many. */
const DATABASES = '1024';

/** Returns the names of its files that a server's command or configuration sets. */
export const fileNamesIn = (settings: string): Partial<typeof NAMES> =>
  Object.fromEntries(
    Object.keys(NAMES).flatMap((name) => {
      const value = settingIn(settings, name);
      return value === undefined ? [] : [[name, value]];
    }),
  );

/** Returns the modules that a server's command or configuration loads. */
export const modulesIn = (settings: string): string[] =>
  [...settings.matchAll(/(?:^\s*|--)loadmodule["'\s]+([^\s"']+)/gim)].map(([, file = '']) => file);

/**
 * Has a server of the service's image load the snapshot and write an AOF, too: the service then finds the keys whether it keeps one or not.
 * @param settings names of its files, where the service has others than usual, and modules besides those that its image loads
 * @throws DrillError `not-loaded` with the server's own reason, `empty-dump`; as `openDump`
 */
export async function loadRdb(
  volume: ServiceVolume,
  dump: Readable,
  { modules = [], ...names }: Partial<typeof NAMES & { readonly modules: readonly string[] }> = {},
) {
  const { kind, stream } = await openDump(dump);
  if (kind !== 'rdb') {
    stream.destroy();
    throw finding(`volume ${volume.name}: expected a snapshot of Valkey or Redis (RDB), got ${kind}`, {
      code: 'unknown-dump',
      hint: 'Store the file dump.rdb that the server writes, or what `--rdb` of its client writes.',
    });
  }
  await prepareVolume(volume);
  const stat = ['stat', '-c', '%u:%g %a', '/volume'];
  const found = await runInVolume(volume, '/volume:ro', stat, 'volume-unreadable');
  const [owner = '', mode = ''] = found.trim().split(' ');
  const own = { ...NAMES, ...names };
  const files = {
    ...{ ...own, image: volume.image, owner, path: '', databases: DATABASES },
    ...{ modules: [...modules], hasModulesOfImage: true },
  };
  await fillDirectory(volume, { path: '', owner, mode }, stream, writeTo(own.dbfilename));
  const objects = await withLoadedServer(volume, files, 'no', async (client, until) => {
    const databases = Object.entries(await client.info('keyspace'));
    await writeAof(client, until);
    return Object.fromEntries(
      databases.map(([name, fields]) => [`keys in ${name}`, Number(/keys=(\d+)/.exec(fields)?.[1] ?? 0)]),
    );
  }).catch((cause: unknown) => {
    throw explain(volume, cause);
  });
  const keys = Object.values(objects).reduce((sum, one) => sum + one, 0);
  if (keys > 0) return { keys, counted: { amounts: { objects }, flaws: {} } };
  throw finding(`volume ${volume.name}: the snapshot has no keys`, {
    code: 'empty-dump',
    hint: 'Check that the backup is of the server that the application writes to.',
  });
}

const REASON =
  /Can't handle RDB format version \d+|no matching module type '[^']+'|Unexpected EOF reading RDB file|.*\b(?:checksum|CRC)\b.*/;

/** Returns the reason in the server's log. The rest of it names the key that the server was reading. */
function explain({ name, node }: ServiceVolume, cause: unknown): unknown {
  if (!(cause instanceof DrillError) || cause.code !== 'not-loaded') return cause;
  const logged = REASON.exec(cause.output ?? '')?.[0].replace(/^.* # /, '');
  const reason = logged === undefined ? cause.message : harmlessOfDatabase(logged);
  return finding(`volume ${name}: the server does not load the snapshot: ${reason}`, {
    code: cause.code,
    node: node.name,
    hint: 'Restore another snapshot, or use the version of the server that wrote it, or a newer one.',
  });
}
