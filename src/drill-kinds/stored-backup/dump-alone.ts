// A drill of dumps without an application. It gets a stack with one server for each dump, and is then a drill
// like any other.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type StandaloneDatabase, STANDALONE } from '../../databases/all.ts';
import { chooseImage } from '../../databases/alone.ts';
import { familyOf, kindOfImage } from '../../databases/recognise.ts';
import type { StoreSource } from '../../sources/kinds.ts';
import { usage } from '../../support/errors.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';
import { type BackupDrill, isStackName, type RestoreEntry } from '../../project/drill-file/definition.ts';
import type { DumpPatterns } from '../../project/drill-file/several-dumps.ts';
import { findItem, type FindOptions } from '../../pipeline/locate/find-stored.ts';
import { type Identified, identifyDump } from '../../pipeline/locate/identify-dump.ts';

const STACK = 'dump';

/** Returns the drill with the generated stack. @throws DrillError as `findItem` and `identifyDump` */
export async function withServers(
  written: BackupDrill,
  store: Pick<FindOptions, 'base' | 'open' | 'at'>,
): Promise<BackupDrill> {
  const servers = await Promise.all(
    Object.entries(written.restore).map(async ([name, entry]) => ({
      name,
      ...(await planServer(name, entry, written.from, store)),
    })),
  );
  const file = join((await createPrivateFolder()).path, `${STACK}.yml`);
  const services = Object.fromEntries(servers.map(({ name, service }) => [name, service]));
  await writeFile(file, `version: '3.8'\nservices: ${JSON.stringify(services)}\n`);
  return {
    ...written,
    stack: { [STACK]: file },
    restore: Object.fromEntries(servers.map(({ name, entry }) => [name, entry])),
    // A manifest describes the services of production.
    manifest: false,
  };
}

async function planServer(
  name: string,
  entry: RestoreEntry,
  common: BackupDrill['from'],
  store: Pick<FindOptions, 'base' | 'open' | 'at'>,
) {
  const { image: given, from = common, ...fields } = entry as Fields;
  if (!isStackName(name) || !from || 'swarm-state' in from)
    throw usage(
      `restore.${name}: a dump alone needs a name of letters, digits, - and _, and a backup source in \`from\``,
      'Write e.g. `from: { directory: /srv/dumps }` and `restore: { db: { postgres: /shop-*.dump } }`.',
    );
  const named = STANDALONE.find(({ alone }) => Object.keys(alone.entry(''))[0] === fieldOf(fields));
  const [pattern = ''] = patternsIn(fields[fieldOf(fields)] as DumpPatterns);
  const options = { ...store, rpo: undefined };
  const dump = await identifyDump(await findItem(from, pattern, options), (path) =>
    findItem(from, path, options),
  );
  const database = requireSame(name, named, dump);
  const chosen = given === undefined ? chooseImage(database.alone, dump) : { image: given };
  const { image } = chosen;
  const ofImage = kindOfImage(image);
  if (ofImage !== undefined && !('load' in fields) && familyOf(ofImage) !== familyOf(database.kind))
    throw usage(
      `${dump.path} is a dump of ${database.name}, but the image ${image} runs ${ofImage}`,
      `Name an image of ${database.name}, such as ${database.alone.usualImage(dump)}.`,
    );
  const defaults = database.alone.entry(pattern);
  return {
    service: { ...chosen, ...database.alone.service?.(dump, image) },
    entry: { ...(named === database && defaults), ...fields, from } as RestoreEntry,
  };
}

type Fields = Readonly<Record<string, unknown>> & { readonly image?: string; readonly from?: StoreSource };

const fieldOf = (fields: Fields): string => Object.keys(fields)[0] ?? '';

const patternsIn = (patterns: DumpPatterns): readonly string[] =>
  typeof patterns === 'string' ? [patterns] : Object.values(patterns);

/** Returns the database that wrote the dump, or else the one that the restore target names. */
function requireSame(
  name: string,
  named: StandaloneDatabase | undefined,
  { database, path }: Identified,
): StandaloneDatabase {
  const found = (database ?? named) as StandaloneDatabase;
  if (!named || familyOf(found.kind) === familyOf(named.kind)) return found;
  throw usage(
    `restore.${name}: the restore target names a dump of ${named.name}, but ${path} is one of ${found.name}`,
    `In this restore target, use the field \`${Object.keys(found.alone.entry(''))[0]}\`.`,
  );
}
