// Dumps of databases: loaded into the running server of the stack, or put into its volume before it starts.
import type { Readable } from 'node:stream';
import { type Loaded, withWarning } from '../../databases/dumps.ts';
import { DUMPS, type SqlKind } from '../../databases/all.ts';
import type { DumpFiles } from '../../databases/common/dump-files.ts';
import { type Dump, openDump } from '../../databases/common/dump-format.ts';
import { openPackedDump } from '../../databases/common/dump-in-tar.ts';
import type { DumpFromStore, InVolume } from '../../databases/dumps.ts';
import { isWithoutServer, sqlServerOf } from '../../databases/recognise.ts';
import type { Finding } from '../../model/finding.ts';
import { openDecrypted } from '../../sources/archives/decrypt.ts';
import type { StoredItem } from '../../sources/store.ts';
import { DrillError, reworded } from '../../support/errors.ts';
import { readText } from '../../support/read-text.ts';
import { hereOf, type ServiceFacts } from '../../project/compose/facts.ts';
import { inUsersWords } from '../../project/compose/names.ts';
import type { DatabaseFile, DumpTarget } from '../../project/drill-file/targets.ts';
import { hasNoApplication, type Session } from '../deploy/session.ts';
import { createDestination } from './files.ts';
import { blameChosenServer, otherVersionOf } from './chosen-server.ts';
import { judgeOf } from './replaced.ts';
import type { StoredTarget } from '../locate/find-stored.ts';
import { findTableDumps, leadingDump, openTableDumps } from '../locate/table-dumps.ts';
import { findLockedOut } from './sign-in.ts';
import { unpackCommand } from './unpack.ts';
import { describeUnasked, unasked } from '../../support/own-question.ts';
import { found } from './wording/dumps.ts';

/** Reads its first bytes. @throws DrillError as `openPackedDump` */
export const openStoredDump = async (item: Pick<StoredItem, 'open' | 'decrypt' | 'path'>): Promise<Dump> =>
  openPackedDump(await openDecrypted(item), item.path);

/** What a server loads, and its first bytes. */
export interface OpenedDump {
  readonly head: Buffer;
  readonly content: Readable | DumpFiles;
}

/** @throws DrillError as `findTableDumps` and `openStoredDump` */
export async function openForServer(item: StoredItem): Promise<OpenedDump> {
  const tables = await findTableDumps(item);
  if (tables)
    return {
      head: Buffer.from(leadingDump(tables).start.text, 'latin1'),
      content: { files: openTableDumps(item, tables) },
    };
  const { head, stream } = await openStoredDump(item);
  return { head, content: stream };
}

/** @throws DrillError with the server's own reason, then the service as the compose file names it: `role "reporting" does not exist (service db)` */
export async function loadDump(
  session: Session,
  one: StoredTarget<DumpTarget>,
  opening?: Promise<OpenedDump>,
): Promise<Loaded> {
  const { target, item, roles } = one;
  const { service, databaseName } = target;
  const sql = sqlServerOf(target.database as SqlKind);
  const server = {
    swarm: session.swarm,
    service: service.fullName,
    isAlone: hasNoApplication(session),
    ...(databaseName !== undefined && { database: databaseName }),
  };
  await sql.makeRoom?.({ ...server, name: service.name }, () => createsAnyTable(item));
  const dump = await (opening ?? openForServer(item));
  const load = async (): Promise<Loaded> =>
    sql.load(server, dump.content, roles && (await openDecrypted(roles)));
  const {
    hasLostPasswords = false,
    createdRoles = [],
    ...asItIs
  } = await judged(session, service, dump, () =>
    load().catch((error: unknown) => explainOnlyRows(error, item)),
  );
  const loaded =
    createdRoles.length === 0
      ? asItIs
      : withWarning(asItIs, found('dump-roles-created', { roles: createdRoles }));
  const flaws = target.isFurther ? {} : await findLockedOut(session, target, hasLostPasswords).catch(unasked);
  if (flaws instanceof DrillError)
    return withWarning(
      loaded,
      found('database-logins-not-tested', { error: inUsersWords(describeUnasked(flaws), [service]) }),
    );
  return { ...loaded, counted: { ...loaded.counted, flaws: { ...loaded.counted.flaws, ...flaws } } };
}

/** Returns each warning as a finding. A server's own words share one code. */
export const warningsOf = ({ warnings, codedWarnings = [] }: Loaded): Finding[] =>
  warnings.map(
    (warning) =>
      codedWarnings.find(({ text }) => text === warning) ?? found('dump-load-warning', { warning }),
  );

/** @throws the error, or its cause if the dump creates no table */
async function explainOnlyRows(error: unknown, item: StoredItem): Promise<never> {
  const lacksTable =
    error instanceof DrillError && /relation .* does not exist|Table .* doesn't exist/.test(error.message);
  if (!lacksTable || (await createsAnyTable(item))) throw error;
  throw new DrillError(`the dump has only rows, and creates no table: ${error.message}`, {
    code: error.code,
    blame: error.blame,
    output: error.output ?? '',
    isOwnOutput: error.isOwnOutput,
    hint: 'In your backup job, remove --data-only or --no-create-info from the dump command, so that the dump includes the schema. If the application has to create the tables before the dump is loaded, write those steps in a script, and name it under `runbook` in the drill file.',
  });
}

/** Says where another version of the server was asked, and names the service as the compose file does. */
async function judged(
  session: Session,
  service: ServiceFacts,
  { head }: Pick<Dump, 'head'>,
  load: () => Promise<Loaded>,
): Promise<Loaded> {
  const { replaced, unproven, explain } = judgeOf(service.image, session.swarm.lab.images, head);
  try {
    const asItIs = { ...(await load()), unproven };
    const otherVersion = otherVersionOf(service);
    const loaded = otherVersion ? withWarning(asItIs, otherVersion) : asItIs;
    return replaced === undefined || unproven !== undefined
      ? loaded
      : withWarning(loaded, found('dump-loaded-into-substitute', replaced));
  } catch (cause) {
    const error = hasNoApplication(session) ? blameChosenServer(cause, service) : cause;
    if (!(error instanceof DrillError)) throw error;
    throw reworded(
      explain(error),
      `${inUsersWords(explain(error).message, [service])} (service ${service.name})`,
    );
  }
}

const createsAnyTable = async (item: StoredItem): Promise<boolean> =>
  (await findTableDumps(item))?.some(({ outline }) => FIRST.test(outline.start)) ?? createsTables(item);

const FIRST = /CREATE (?:UNLOGGED )?TABLE|COPY [^\n]{1,10000} FROM stdin/;

/** A dump of rows alone needs the tables of the image. Whichever statement comes first tells; archives list theirs as text, too. */
export async function createsTables(item: Pick<StoredItem, 'open' | 'decrypt' | 'path'>): Promise<boolean> {
  const { stream } = await openStoredDump(item);
  let before = '';
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    const text = before + chunk.toString('latin1');
    const [first] = FIRST.exec(text) ?? [];
    if (first !== undefined) return first.startsWith('CREATE');
    before = text.slice(-10_000);
  }
  return false;
}

/** Puts the data into the volume of a server that reads it at its start. @param stored with what the store has beside it, or its bytes alone */
export async function putDump(
  session: Session,
  { service, services, database }: DumpTarget,
  { volume: name, mountedAt, path }: DatabaseFile,
  stored: Readable | StoredItem,
): Promise<Loaded> {
  const destination = await createDestination(session, services, name);
  const file = { ...destination, image: service.image.split('@')[0] ?? '', mountedAt, path };
  const { head, dump } = await openForVolume(stored);
  const put = (): Promise<Loaded> =>
    (DUMPS[database].inVolume as InVolume).put(file, dump, () => readSettings(session, service));
  // The image of the service does not load a database without a server.
  return isWithoutServer(database) ? put() : judged(session, service, { head }, put);
}

async function openForVolume(stored: Readable | StoredItem): Promise<{ head: Buffer; dump: DumpFromStore }> {
  if (!('beside' in stored)) {
    const { head, stream } = await openDump(stored);
    return { head, dump: { kind: 'file', path: '', stream, beside: async () => undefined } };
  }
  if (stored.kind === 'directory') {
    const packed = await stored.packed();
    const unpack = (folder: string): string[] => unpackCommand(folder, packed);
    return { head: Buffer.alloc(0), dump: { kind: 'folder', tar: await stored.open(), unpack } };
  }
  const { head, stream } = await openDump(await openDecrypted(stored));
  return {
    head,
    dump: { kind: 'file', path: stored.path, stream, beside: (ending) => stored.beside(ending) },
  };
}

/** Returns the configuration files that the service mounts, and its command, which wins. */
export async function readSettings(
  { stacks }: Pick<Session, 'stacks'>,
  service: ServiceFacts,
): Promise<string> {
  const stack = stacks.find(({ services }) => services.includes(service));
  const { configs = [] } = stack ?? {};
  const mounted = [
    ...configs.filter(({ name }) => service.configs.includes(name)).map(({ file }) => file),
    ...service.mounts.map(({ source }) => source),
  ].filter((file) => file?.endsWith('.conf'));
  const texts = await Promise.all(
    mounted.map((file) => readText(hereOf(stack ?? {}, file as string)).catch(() => '')),
  );
  return [...texts, service.run].join('\n');
}
