// How the services of a stack connect to a database server, as far as their variables and commands tell.
import { SQL_SERVERS } from '../../databases/all.ts';
import type { ServiceFacts } from './facts.ts';

export interface Connection {
  readonly client: ServiceFacts;
  /** Undefined if the compose file does not say it. */
  readonly user: string | undefined;
  /** The variable that has the password, or the file that such a variable names. Undefined if the compose file does not say it. */
  readonly passwordIn: string | undefined;
  /** A job that makes dumps may name several. */
  readonly databases: readonly string[];
}

const SCHEMES = SQL_SERVERS.map(({ schemes }) => schemes.source).join('|');
const ADDRESS = new RegExp(
  String.raw`\b(?:${SCHEMES})[\w+]*://(?:(?<user>[^\s:@/]+)(?::(?<password>[^\s/]*))?@)?(?<host>[\w.-]+)(?::\d+)?(?:/(?<database>[\w-]+))?`,
  'g',
);
const HOST = /^(?<prefix>.*?)(?:HOST(?:NAME)?|SERVER)$/i;
/** Not what a shell or the drill's author has yet to fill in. */
const isName = (name: string | undefined): name is string =>
  /^[\w.-]+$/.test(name ?? '') && !name?.includes('TODO-');

export function findConnections(server: ServiceFacts, services: readonly ServiceFacts[]): Connection[] {
  const hasSameName = (client: ServiceFacts): boolean =>
    client.fullName.slice(0, -client.name.length) === server.fullName.slice(0, -server.name.length);
  return services
    .filter((client) => client !== server)
    .flatMap((client) => {
      // In another stack, the short name is that of its own server.
      const hosts = [
        server.fullName,
        ...(hasSameName(client) ? [server.name] : []),
        ...(server.inProject?.hosts ?? []),
      ];
      const isServer = (host = ''): boolean => hosts.includes(host.replace(/^tasks\.|:\d+$/g, ''));
      return [...inAddresses(client, isServer), ...inVariables(client, isServer)];
    });
}

type IsServer = (host: string | undefined) => boolean;

function inAddresses(client: ServiceFacts, isServer: IsServer): Connection[] {
  return [[undefined, client.run] as const, ...Object.entries(client.environment)].flatMap(
    ([variable, text]) =>
      [...text.matchAll(ADDRESS)].flatMap(({ groups: { user, password, host, database } = {} }) =>
        isServer(host)
          ? {
              client,
              user: isName(user) ? user : undefined,
              passwordIn: password ? variable : undefined,
              databases: [database].filter(isName),
            }
          : [],
      ),
  );
}

/** `DB_HOST`, `DB_USER` and `DB_NAME` belong together, and so do `PGHOST`, `PGUSER` and `PGDATABASE`. */
function inVariables(client: ServiceFacts, isServer: IsServer): Connection[] {
  const variables = new Map(
    Object.entries(client.environment).map(([name, value]) => [name.toUpperCase(), value]),
  );
  return [...variables].flatMap(([name, value]) => {
    const prefix = HOST.exec(name)?.groups?.['prefix'];
    if (!prefix || !isServer(value)) return [];
    const first = (...endings: string[]): string | undefined =>
      endings.map((ending) => variables.get(prefix + ending)).find(Boolean);
    const user = first('USER', 'USERNAME');
    const databases = (first('DB', 'DATABASE', 'DBNAME', 'NAME', 'DATABASES', 'NAMES') ?? '').split(/[\s,]+/);
    const endings = ['PASSWORD', 'PASSWD', 'PASS', 'PWD'];
    const file = first(...endings.map((ending) => `${ending}_FILE`));
    const passwordIn = file?.startsWith('/')
      ? file
      : Object.entries(client.environment).find(
          ([other, text]) => text !== '' && endings.some((ending) => other.toUpperCase() === prefix + ending),
        )?.[0];
    return { client, user: isName(user) ? user : undefined, passwordIn, databases: databases.filter(isName) };
  });
}

/** Returns the databases of the server that services use, or dump. */
export const databasesOf = (server: ServiceFacts, services: readonly ServiceFacts[]): string[] => [
  ...new Set(findConnections(server, services).flatMap(({ databases }) => databases)),
];
