// A snapshot or an AOF that someone else took of Valkey or Redis, put into the volume of a service before that starts.
import type { Readable } from 'node:stream';
import { DrillError, finding } from '../../support/errors.ts';
import { fillDirectory, writeTo } from '../../lab/containers/data-directory.ts';
import { DUMP_KIND_NAMES, openDump } from '../common/dump-format.ts';
import { prepareVolume, runInVolume, type ServiceVolume } from '../../lab/containers/volume.ts';
import { harmlessOfDatabase } from '../../support/redaction/database.ts';
import { withLoadedServer, writeAof } from './load.ts';
import { type AppendOnly, appendOnlyIn, settingIn } from './server.ts';
import { cannotAsk } from '../../support/own-question.ts';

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

/** Returns which form a server reads, if its command and configuration say so exactly once. */
export const formIn = (settings: string): AppendOnly | undefined =>
  settings.match(/(?:^\s*|--)appendonly["'\s]/gim)?.length === 1 ? appendOnlyIn(settings) : undefined;

type Settings = Partial<
  typeof NAMES & { readonly modules: readonly string[]; readonly reads: AppendOnly | undefined }
>;

/**
 * Has a server of the service's image load the snapshot and write an AOF, too, unless the service is known to read the snapshot.
 * @param settings names of its files, where the service has others than usual, and modules besides those that its image loads
 * @param settings.isAof whether the file is an AOF of before version 7, which may begin like a snapshot
 * @throws DrillError `not-loaded` with the server's own reason, `empty-dump`; as `openDump`
 */
export async function loadRdb(
  volume: ServiceVolume,
  dump: Readable,
  { isAof = false, ...settings }: Settings & { readonly isAof?: boolean } = {},
) {
  const { kind, stream } = await openDump(dump);
  if (kind !== 'rdb' && kind !== 'aof') {
    stream.destroy();
    throw finding(
      `volume ${volume.name}: expected a snapshot of Valkey or Redis (RDB), got ${DUMP_KIND_NAMES[kind]}`,
      {
        code: 'unknown-dump',
        hint: 'Check that you restore the right file. To get a snapshot, copy the dump.rdb file of the server, or create one with `valkey-cli --rdb dump.rdb` (or `redis-cli`).',
      },
    );
  }
  const { dbfilename, appendfilename } = { ...NAMES, ...settings };
  const appendonly = isAof || kind === 'aof' ? 'yes' : 'no';
  const argv = writeTo(appendonly === 'yes' ? appendfilename : dbfilename);
  return loadFiles(volume, settings, { appendonly, path: '', stream, argv });
}

/** The same for the folder of an AOF; the server writes a snapshot, too. @param unpack returns the command that unpacks the tar there */
export function loadAof(
  volume: ServiceVolume,
  tar: Readable,
  unpack: (folder: string) => readonly string[],
  settings: Settings,
) {
  const { appenddirname: path } = { ...NAMES, ...settings };
  return loadFiles(volume, settings, {
    appendonly: 'yes',
    path,
    stream: tar,
    argv: unpack(`/volume/${path}`),
  });
}

interface Files {
  readonly appendonly: AppendOnly;
  /** The folder in the volume, in which `argv` writes the stream. */
  readonly path: string;
  readonly stream: Readable;
  readonly argv: readonly string[];
}

async function loadFiles(
  volume: ServiceVolume,
  { modules = [], reads, ...names }: Settings,
  { appendonly, path, stream, argv }: Files,
) {
  await prepareVolume(volume);
  const stat = ['stat', '-c', '%u:%g %a', '/volume'];
  const found = await runInVolume(volume, '/volume:ro', stat, 'volume-unreadable');
  const [owner = '', mode = ''] = found.trim().split(' ');
  const own = { ...NAMES, ...names };
  const files = {
    ...own,
    image: volume.image,
    owner,
    path: '',
    databases: DATABASES,
    modules: [...modules],
    hasModulesOfImage: true,
  };
  // The server would prefer what it has written for another backup.
  const old = [own.dbfilename, own.appenddirname, own.appendfilename].map((name) => `/volume/${name}`);
  await runInVolume(volume, '/volume', ['rm', '-rf', ...old], 'volume-unwritable');
  await fillDirectory(volume, { path, owner, mode }, stream, argv);
  const objects = await withLoadedServer(volume, files, appendonly, async (client, until) => {
    const databases = Object.entries(await client.info('keyspace'));
    if (reads !== appendonly) await (appendonly === 'yes' ? client.send(['SAVE']) : writeAof(client, until));
    return Object.fromEntries(
      databases.map(([name, fields]) => [`keys in ${name}`, Number(/keys=(\d+)/.exec(fields)?.[1] ?? 0)]),
    );
  }).catch((cause: unknown) => {
    throw explain(volume, cause);
  });
  const keys = Object.values(objects).reduce((sum, one) => sum + one, 0);
  if (keys > 0) return { keys, counted: { amounts: { objects }, flaws: {} } };
  throw finding(`volume ${volume.name}: the Valkey or Redis snapshot has no keys`, {
    code: 'empty-dump',
    hint: 'Check that your backup job takes the snapshot from the Valkey or Redis server that the application writes to.',
  });
}

const REASON =
  /Can't handle RDB format version \d+|no matching module type '[^']+'|Unexpected EOF reading RDB file|Unexpected end of file reading the append only file|Bad file format reading the append only file|The AOF file \S+ doesn't exist|.*\b(?:checksum|CRC)\b.*/;

export const NEEDS_OTHER_SERVER = /RDB format version|no matching module type/;

/** A server has come as far as its files, and has refused them. */
const READS_DATA = /error loading the DB|RDB file|RDB-|append only file|AOF (?:file|manifest)|Out Of Memory/i;

/** Returns the reason in the server's log. The rest of it names the key that the server was reading. */
function explain({ name, node }: ServiceVolume, cause: unknown): unknown {
  if (!(cause instanceof DrillError) || cause.blame === 'lab') return cause;
  const log = cause.code === 'not-loaded' ? (cause.output ?? '') : '';
  const logged = REASON.exec(log)?.[0].replace(/^.* # /, '');
  if (logged === undefined && !READS_DATA.test(log))
    return cannotAsk('have a server of this image load the snapshot', cause);
  const reason = logged === undefined ? cause.message : harmlessOfDatabase(logged);
  return finding(`Valkey or Redis cannot load the data file in the volume "${name}": ${reason}`, {
    code: cause.code,
    refused: NEEDS_OTHER_SERVER.test(reason),
    node: node.name,
    hint: 'Use an image for the service that is at least as new as the server that wrote the file. If the file is damaged, restore an older backup.',
  });
}
