// What a server holds, counted in one moment: keys and keys that expire by database, and libraries of functions.
import { seconds } from '../../support/clock.ts';
import { parseInfo, type KeyValueClient, type KeyValueCommand } from './client.ts';

export interface KeyValueContents {
  /** By the database's number. */
  readonly databases: Readonly<Record<string, DatabaseKeys>>;
  /** Names of the libraries of functions. */
  readonly libraries: readonly string[];
}

interface DatabaseKeys {
  readonly keys: number;
  /** Of these, keys that expire. */
  readonly expires: number;
  /** Of the others, hashes with fields that expire: they vanish with their last field. */
  readonly volatile: number;
}

/** Counts in the same transaction as `commands`. @returns the counts, and the replies to `commands` */
export async function countContents(client: KeyValueClient, ...commands: readonly KeyValueCommand[]) {
  const count = [['INFO', 'keyspace'], ['FUNCTION', 'LIST'], ...commands];
  const [[keyspace, libraries, ...replies] = []] = await client.transactions(count);
  const names = (libraries as readonly unknown[]).map((one) => fieldOf(one, 'library_name'));
  return { contents: { databases: parseKeyspace(String(keyspace)), libraries: names.toSorted() }, replies };
}

/** The server stops waiting by itself then. */
export const PAUSE_LIMIT = seconds(30);

/** Runs `body` while nothing changes in the server, which should take some milliseconds. */
export async function withoutWrites<T>(client: KeyValueClient, body: () => Promise<T>): Promise<T> {
  await client.send(['CLIENT', 'PAUSE', String(PAUSE_LIMIT * 1000), 'WRITE']);
  try {
    return await body();
  } finally {
    await client.send(['CLIENT', 'UNPAUSE']).catch(() => undefined);
  }
}

export const countKeys = ({ databases }: KeyValueContents): number =>
  Object.values(databases).reduce((sum, { keys }) => sum + keys, 0);

export const holdsNothing = (contents: KeyValueContents): boolean =>
  countKeys(contents) === 0 && contents.libraries.length === 0;

/** Parses lines like `db0:keys=3,expires=1,avg_ttl=0`. */
function parseKeyspace(text: string): KeyValueContents['databases'] {
  const databases = Object.entries(parseInfo(text)).filter(([name]) => /^db\d+$/.test(name));
  return Object.fromEntries(
    databases.map(([name, fields]) => {
      const field = (...names: string[]): number =>
        Number(new RegExp(`(?:^|,)(?:${names.join('|')})=(\\d+)`).exec(fields)?.[1] ?? 0);
      // Redis and Valkey name the last one differently.
      const volatile = field('subexpiry', 'keys_with_volatile_items');
      return [name.slice(2), { keys: field('keys'), expires: field('expires'), volatile }];
    }),
  );
}

/** Returns a field of a library or a module, which is a list of names and values in turn; empty if it has none of that name. */
export function fieldOf(described: unknown, name: string): string {
  const fields = described as readonly unknown[];
  return fields.includes(name) ? String(fields[fields.indexOf(name) + 1]) : '';
}

/**
 * Returns how a server that loaded a backup differs from what the backup recorded, one sentence each.
 * @param expired how many keys the loading server dropped because their time was over
 */
export function compareKeyspace(
  recorded: KeyValueContents,
  loaded: KeyValueContents,
  expired: number,
): string[] {
  const none = { keys: 0, expires: 0, volatile: 0 };
  const numbers = new Set([...Object.keys(recorded.databases), ...Object.keys(loaded.databases)]);
  const differences: string[] = [];
  let vanished = 0;
  let mayVanish = 0;
  for (const number of numbers) {
    const { keys, expires, volatile } = recorded.databases[number] ?? none;
    const now = loaded.databases[number] ?? none;
    const kept = now.keys - now.expires;
    if (kept > keys - expires || kept < keys - expires - volatile)
      differences.push(`database ${number}: expected ${keys - expires} keys that never expire, got ${kept}`);
    if (now.expires > expires)
      differences.push(
        `database ${number}: expected at most ${expires} keys that expire, got ${now.expires}`,
      );
    vanished += Math.max(0, expires - now.expires);
    mayVanish += volatile;
  }
  if (vanished > expired + mayVanish)
    differences.push(`${vanished} keys with a TTL are missing, but only ${expired} had expired`);
  for (const library of recorded.libraries)
    if (!loaded.libraries.includes(library)) differences.push(`functions: the library ${library} is missing`);
  for (const library of loaded.libraries)
    if (!recorded.libraries.includes(library)) differences.push(`functions: the library ${library} is extra`);
  return differences;
}
