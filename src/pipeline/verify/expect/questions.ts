// Turns each expectation of a drill file into its question.
import { USUAL_SQL } from '../../../databases/all.ts';
import { shown, withoutTyped } from '../../../support/redaction/shown-text.ts';
import { outputOf } from '../../../lab/engine/process.ts';
import { outputOrThrow } from '../../../lab/containers/sidecar.ts';
import { runAsRoot } from '../../../lab/containers/volume.ts';
import { type DatabaseRef, queryDatabase } from '../../../databases/query.ts';
import { DrillError, usage } from '../../../support/errors.ts';
import { commandName, commandReason } from '../../../support/program/command-reason.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { runsSql, databaseOf, isCountable } from '../../../databases/recognise.ts';
import { servicesOf, type Session, volumeOf } from '../../deploy/session.ts';
import type { Expectation } from '../../../project/drill-file/definition.ts';
import { findService, sourceOf } from '../../../project/mounts/lookup.ts';
import { asSettings, typedCommand } from '../../../support/program/typed-command.ts';
import { countService } from '../../restore/load/count-service.ts';
import { matches } from '../../../sources/find.ts';
import { readHeaders } from './header-values.ts';
import { connectTo, type Endpoint, get, type Page } from './http.ts';
import { countListed } from './in-parts.ts';
import { allowsZero, compareValue, type Measured, type Question, type Reply } from './question.ts';
import { askOwn } from '../../../support/own-question.ts';
import { labelExpectation } from './label.ts';
import { nameCommand, nameCount, nameFiles, namePage, namePort, nameQuery } from './names.ts';
import { claimCommand, claimCount, claimFiles, claimPage, claimPort, claimQuery } from './wording/claims.ts';
import { REPLIES } from './wording/replies.ts';

type Of<K extends string> = Extract<Expectation, Readonly<Record<K, unknown>>>;

/** @throws DrillError `usage` for a service, port or volume that no stack has, and for a service that does not run */
export function toQuestion(expectation: Expectation, session: Session, measured: Measured): Question {
  const question = create(expectation, session, measured);
  const absent = question.services.find(({ fullName }) => session.leftOut.has(fullName));
  if (!absent) return question;
  throw usage(
    `the expectation "${question.claim}" can't be checked, because the drill leaves out the service ${absent.name}`,
    'Remove this expectation, or remove the service from `leave-out`.',
  );
}

function create(expectation: Expectation, session: Session, measured: Measured): Question {
  if ('sql' in expectation) return askDatabase(expectation, session, measured);
  if ('http' in expectation) return askPage(expectation, session, measured);
  if ('files' in expectation) return countFiles(expectation, session, measured);
  if ('command' in expectation) return runCommand(expectation, session, measured);
  if ('count' in expectation) return countData(expectation, session, measured);
  return askPort(expectation, session);
}

/** Compares how many there are: there is such a number of nothing, too. */
function compareCount(...[value, bounds, measured]: Parameters<typeof compareValue>): Reply {
  const reply = compareValue(value, bounds, measured);
  return reply.holds && allowsZero(bounds, value ?? '') ? { ...reply, allowsNothing: true } : reply;
}

/** Of no row, these make a value; a column has none. */
const COUNTS = /\b(?:count|coalesce|ifnull)\s*\(/i;

function askDatabase(expectation: Of<'sql'>, session: Session, measured: Measured): Question {
  const { sql, in: name, database } = expectation;
  const asked = shown('sql', sql);
  const service =
    name === undefined
      ? onlyDatabase(session, asked)
      : findService(name, session.stacks, labelExpectation(asked));
  if (service.database !== undefined && !runsSql(service))
    throw usage(
      `${labelExpectation(asked)}: the service ${service.name} runs ${service.database}, which does not support SQL`,
      'In the drill file, set the `in` field of this expectation to a service that runs an SQL database.',
    );
  const target = {
    // A custom image may not show which database it is.
    kind: runsSql(service) ? service.database : USUAL_SQL,
    swarm: session.swarm,
    service: service.fullName,
    ...(database !== undefined && { database }),
  };
  const place = [name, database].filter(Boolean).join(' ');
  const compare = COUNTS.test(sql) ? compareCount : compareValue;
  const askIn = async (server: DatabaseRef): Promise<Reply> => {
    const value = await queryDatabase(server, sql).catch((error: unknown) => {
      throw withoutTyped(error, sql);
    });
    return compare(value, expectation, measured);
  };
  return {
    name: nameQuery(asked, place, expectation),
    claim: claimQuery(asked, { service: service.name, database }, expectation),
    services: [service],
    about: [service.fullName],
    ask: () => askIn(target),
    async askWithoutData() {
      const { database: ofDump, ...server } = target;
      // Only the dump creates this database: without it, `select 1` would seem to need the data.
      return askIn(target).catch((error: unknown) => {
        if (ofDump === undefined || !isRefusal(error)) throw error;
        return askIn(server);
      });
    },
  };
}

const isRefusal = (error: unknown): boolean => error instanceof DrillError && error.code === 'query-failed';

function onlyDatabase(session: Session, asked: string): ServiceFacts {
  const found = servicesOf(session).filter(runsSql);
  if (found[0] && found.length === 1) return found[0];
  throw usage(
    `${labelExpectation(asked)}: ${found.length === 0 ? 'no service is a database' : 'the expectation does not say which of several databases to query'}`,
    `Add \`in: ${found[0]?.name ?? '<service>'}\` to this expectation to name the database service. For SQLite, which has no server, use \`command\` instead of \`sql\`.`,
  );
}

function askPage(expectation: Of<'http'>, session: Session, { base = '.' }: Measured): Question {
  const { http, status = 200, contains, headers } = expectation;
  const { endpoint, ...page } = findEndpoint(http, session.stacks);
  const request = async (): Promise<Page> =>
    get(session.swarm, endpoint, { ...page, headers: await readHeaders(expectation, base) });
  const judge = (answer: Page): Reply => {
    if (answer.status !== status && OF_GATEWAYS.has(answer.status))
      throw new DrillError(REPLIES.status(answer.status), { code: 'no-answer', blame: 'finding' });
    if (answer.status !== status)
      return {
        holds: false,
        found: REPLIES.status(answer.status),
        ...(answer.status >= 500 && { isServerError: true }),
      };
    if (contains === undefined || answer.body.includes(contains))
      return { holds: true, found: REPLIES.status(status) };
    return { holds: false, found: REPLIES.pageLacksText(status) };
  };
  return {
    name: namePage(http, status, contains, headers),
    claim: claimPage(http, status, contains, headers),
    ...behind(endpoint, session),
    ask: async () => judge(await request()),
    async askWithoutData() {
      const answer = await request();
      const reply = judge(answer);
      // An application may fail until it has created its tables.
      if (!reply.holds && answer.status >= 500)
        throw new DrillError(reply.found, { code: 'page-failed', blame: 'finding' });
      return reply;
    },
  };
}

/** Services that share the network of another one answer at its ports. */
function behind({ service }: Endpoint, session: Session): Pick<Question, 'services' | 'about'> {
  const sharing = servicesOf(session).filter(
    ({ inProject }) =>
      inProject?.networkMode === `service:${service.name}` &&
      inProject.project === service.inProject?.project,
  );
  const services = [service, ...sharing];
  return { services, about: services.map(({ fullName }) => fullName) };
}

/** A proxy answers with these while the service behind it starts. */
const OF_GATEWAYS: ReadonlySet<number> = new Set([502, 503, 504]);

const publishedTcpPorts = ({ ports }: ServiceFacts): number[] =>
  ports.flatMap(({ protocol, published }) => (protocol === 'tcp' ? (published ?? []) : []));

function askPort({ tcp }: Of<'tcp'>, session: Session): Question {
  const { endpoint } = findEndpoint(tcp, session.stacks);
  return {
    name: namePort(tcp),
    claim: claimPort(tcp),
    onlyConnects: true,
    ...behind(endpoint, session),
    async ask() {
      await connectTo(session.swarm, endpoint);
      return { holds: true, found: REPLIES.connected };
    },
  };
}

/** @param address `:8080/path`, the port that a service publishes, or `service:port/path` @throws DrillError `usage` */
export function findEndpoint(address: string, stacks: readonly StackFacts[]) {
  const [, scheme = 'http', name = '', port = '', written = ''] =
    /^(?:(https?):\/\/)?([^/:]*):(\d+)(\/.*)?$/.exec(address) ?? [];
  const where = labelExpectation(shown('address', address));
  const number = Number(port);
  // Escapes umlauts and spaces, as a browser does.
  const { pathname, search } = new URL(`http://localhost${written}`);
  const path = pathname + search;
  if (port === '')
    throw usage(
      `${where}: not a valid address`,
      'Write `:8080/path` for a published port, or `service:port/path`. The port is required.',
    );
  if (name !== '' && name !== 'localhost') {
    const service = findService(name, stacks, where);
    return { endpoint: { service, port: number, isPublished: false }, scheme, path };
  }
  const services = stacks.flatMap((stack) => stack.services);
  const service = services.find((one) => publishedTcpPorts(one).includes(number));
  if (service) return { endpoint: { service, port: number, isPublished: true }, scheme, path };
  const [onHost, ...more] = services.filter(({ inProject }) => inProject?.networkMode === 'host');
  if (onHost && more.length === 0)
    return { endpoint: { service: onHost, port: number, isPublished: true }, scheme, path };
  const published = services.flatMap(publishedTcpPorts);
  throw usage(
    `${where}: no service publishes port ${port} over TCP`,
    published.length > 0
      ? `Use one of the published TCP ports: ${published.join(', ')}.`
      : 'Publish the port in the compose file. Or, in the expectation, write the address as <service>:<container port>, such as `web:80`, which also works for an unpublished port.',
  );
}

/**
 * Counts the files that match the pattern on its input, and finds the newest. Empty ones don't count: the engine leaves one in the volume where a config or secret
 * is mounted into it. Production's manifest is always new, so it does not count as the newest.
 */
export const COUNT = `
import fnmatch, glob, os, sys
found = [p for p in glob.iglob("/volume/" + os.fsdecode(sys.stdin.buffer.read()), recursive=True, include_hidden=True) if os.path.isfile(p) and os.path.getsize(p)]
print(len(found), max((os.stat(p).st_mtime for p in found if not fnmatch.fnmatch(os.path.basename(p), "*manifest*.json.gz*")), default=""))`;

function countFiles(expectation: Of<'files'>, session: Session, measured: Measured): Question {
  const { files, ...bounds } = expectation;
  const [name, pattern] = splitPattern(files, session);
  const asked = name + shown('files', files.slice(name.length));
  const source = sourceOf(name, session.stacks, labelExpectation(asked));
  const { 'not-older-than': age, ...counted } = bounds;
  const expected = Object.keys(counted).length === 0 ? { 'at-least': 1 } : counted;
  const listed = measured.listed?.get(source);
  async function countInVolume(): Promise<string[]> {
    const volume = volumeOf(session, name);
    const ended = await runAsRoot(volume, '/volume:ro', ['python3', '-c', COUNT], { input: pattern });
    return outputOrThrow('find', volume.node, 'volume-unreadable', ended).trim().split(' ');
  }
  function judge([count = '', newest = '']: readonly string[]): Reply {
    const reply = compareCount(count, expected, measured);
    return !reply.holds || age === undefined
      ? reply
      : compareValue(newest, { 'not-older-than': age }, measured);
  }
  return {
    name: nameFiles(asked, { ...expected, 'not-older-than': age }),
    claim: claimFiles(asked, expected, age),
    services: [],
    about: [name],
    seesOnlyCopies: (session.copied ?? []).some(
      (copied) => isWithin(source, copied) || isWithin(copied, source),
    ),
    ask: async () =>
      judge(listed ? countListed(listed, pattern) : await askOwn('count the files', countInVolume)),
    askWithoutData: async () => judge(await countInVolume()),
  };
}

/** Volumes have names, and directories of a node paths, where one may be in another. */
const isWithin = (source: string, folder: string): boolean =>
  source === folder || source.startsWith(`${folder}/`);

/** The first part names the volume; that of a mounted directory or of a volume without a name (`web:/data`) contains slashes itself. */
function splitPattern(
  files: string,
  { stacks, addedVolumes }: Session,
): readonly [name: string, pattern: string] {
  const paths = stacks.flatMap(({ services }) =>
    services.flatMap(({ name, fullName, mounts }) => [
      ...mounts.filter(({ kind }) => kind === 'bind').map(({ source }) => source),
      ...[...(addedVolumes?.get(fullName)?.values() ?? [])].flatMap((path) => [
        `${name}:${path}`,
        `${fullName}:${path}`,
      ]),
    ]),
  );
  const [longest] = paths
    .filter((path) => files === path || files.startsWith(`${path}/`))
    .sort((a, b) => b.length - a.length);
  const [volume = ''] = files.startsWith('/') ? [files] : files.split('/');
  const name = longest ?? volume;
  return [name, files.slice(name.length + 1) || '**'];
}

function runCommand(expectation: Of<'command'>, session: Session, measured: Measured): Question {
  const { command, in: name, contains, ...bounds } = expectation;
  const text = [command].flat().join(' ');
  const asked = shown('command', text);
  const service = findService(name, session.stacks, labelExpectation(asked));
  const { argv, env } = typedCommand(command);
  const described = { service: name, asked, bounds, contains };
  return {
    name: nameCommand(described),
    claim: claimCommand(described),
    services: [service],
    about: [service.fullName],
    async ask() {
      const { node, id } = await session.swarm.taskContainer(service.fullName);
      const ended = await outputOf(
        await node.engine.containers.startProcess(id, argv, { env: asSettings(env) }),
      );
      if (ended.exitCode !== 0) {
        // Not from its output, which may be a row.
        const reason = commandReason(commandName(argv), ended.exitCode, ended.stderr, { isNamed: true });
        throw withoutTyped(new DrillError(reason, { code: 'command-failed' }), text, 'command');
      }
      const output = ended.stdout.trim();
      if (contains !== undefined && !output.includes(contains))
        return { holds: false, found: REPLIES.outputLacksText };
      if (Object.values(bounds).every((bound) => bound === undefined))
        return { holds: true, found: REPLIES.succeeded };
      return compareCount(output, bounds, measured);
    },
  };
}

function countData(expectation: Of<'count'>, session: Session, measured: Measured): Question {
  const { count: pattern, in: name, ...bounds } = expectation;
  const service = findService(name, session.stacks, labelExpectation(`count ${pattern}`));
  if (!isCountable(service))
    throw usage(
      `a \`count\` expectation can't be checked: swarm-drill does not know how to count records in the service ${service.name} (image ${service.image})`,
      'In the drill file, replace this `count` expectation with a `command` expectation that queries the service.',
    );
  const { unit = 'rows', kind = 'tables' } = databaseOf(service)?.count ?? {};
  const expected = Object.keys(bounds).length === 0 ? { 'at-least': 1 } : bounds;
  const described = { service: name, pattern, unit, bounds: expected };
  return {
    name: nameCount(described),
    claim: claimCount(described),
    services: [service],
    about: [service.fullName],
    async ask() {
      const { amounts } = await countService(session, service);
      const own = Object.entries(amounts[kind] ?? {}).filter(([part]) =>
        matches(pattern, part.replace(/^keys in /, '')),
      );
      const total = own.reduce((sum, [, number]) => sum + number, 0);
      return compareCount(String(total), expected, measured);
    },
  };
}
