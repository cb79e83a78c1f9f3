// Checks the tables of a MariaDB or MySQL server with CHECK TABLE, the statement that mariadb-check and mysqlcheck send. Not every
// image has these programs.
import { reportsDamage } from '../../support/own-question.ts';
import {
  type CheckerSession,
  damaged,
  type Integrity,
  type Probe,
  type Problem,
  runProbes,
  unchecked,
  withErrorsInOutput,
} from '../common/integrity.ts';
import { execInTask } from '../../lab/containers/task.ts';
import { unescapePrinted } from '../common/row-source.ts';
import { type GapCode, TABLES_WITHOUT_FILES } from '../common/wording/integrity.ts';
import { labelOf } from './row-source.ts';
import {
  clientCommand,
  FAILED,
  findServer,
  isMariadb,
  type MariadbServer,
  type MariadbService,
  query,
  SCRIPT_OPTIONS,
} from './server.ts';
import { quoteName, quoteText, SYSTEM_DATABASES } from './sql.ts';

const CHECKER = 'CHECK TABLE';

/** The smallest come first, so that one large table does not use up the budget. A table that cannot be opened has no engine. */
const TABLES = `SELECT table_schema, table_name, engine FROM information_schema.tables
  WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN (${SYSTEM_DATABASES.map(quoteText).join(', ')})
  ORDER BY data_length + index_length, 1, 2`;
const WITHOUT_FILES = /^(?:MEMORY|BLACKHOLE|MRG_MyISAM|FEDERATED|CONNECT|SPIDER|SPHINX|S3)$/i;

/** CHECK TABLE writes: it marks a corrupt index, and updates MyISAM's statistics. @throws DrillError `mariadb-failed`; as `findServer` */
export async function checkMariadb(service: MariadbService, deadline: number): Promise<Integrity> {
  const server = await findServer(service);
  const listed = (await query(server, TABLES)).map((line) => line.split('\t').map(unescapePrinted));
  const planned = listed
    .filter(([, , engine = '']) => !WITHOUT_FILES.test(engine))
    .map(([database = '', table = '']) => ({
      name: labelOf(server, database, table),
      isSystem: false,
      probes: probesOf(`${quoteName(database)}.${quoteName(table)}`),
    }));
  const checked = await runProbes(sessionIn(server), planned, deadline);
  const tables = new Map(checked.map((table) => [table.name, table]));
  for (const name of await findCorruptInLog(server))
    if (tables.get(name)?.problem?.is !== 'damaged')
      tables.set(name, { name, isSystem: false, problem: damaged('table-page-corrupt') });
  return {
    checker: CHECKER,
    tables: [...tables.values()],
    excluded: [{ what: TABLES_WITHOUT_FILES, count: listed.length - planned.length }],
    ...(server.user !== 'root' && { limitedTo: server.user }),
  };
}

const CORRUPT_PAGE =
  /\[ERROR\] InnoDB: (?:Database page corruption|Failed to read page).* file '(?:[^']*\/)?([^'/]+)\/([^'/#]+)[^'/]*\.ibd'/g;
/** The server logs about 500 lines for each corrupt page. */
const LOG_LINES = 20_000;

/** MariaDB truncates a long value at a corrupt page without an error or warning. Only its log names the table. */
async function findCorruptInLog(server: MariadbServer): Promise<string[]> {
  const { node, id } = server.task;
  // Not every logging driver can be read.
  const log = await node.engine.containers.logs(id, { tail: LOG_LINES }).catch(() => '');
  // Crash recovery repairs torn pages before that line.
  const sinceStart = log.slice(log.lastIndexOf('ready for connections') + 1);
  const decode = (name = ''): string =>
    name.replaceAll(/@([\da-f]{4})/g, (_, code: string) => String.fromCharCode(parseInt(code, 16)));
  return [...sinceStart.matchAll(CORRUPT_PAGE)].map(([, database, table]) =>
    labelOf(server, decode(database), decode(table)),
  );
}

function sessionIn(server: MariadbServer): CheckerSession {
  const options = ['--batch', '--skip-column-names', '--unbuffered', '--force', '--skip-reconnect'];
  const { argv, ...access } = clientCommand(server, [server.client, ...options, ...SCRIPT_OPTIONS]);
  return {
    setUp: [
      `SELECT concat('session ', connection_id());`,
      `SET lock_wait_timeout = 10, lc_messages = 'en_US';`,
      `SET ${isMariadb(server) ? 'max_statement_time' : 'max_execution_time'} = 0;`,
    ].join('\n'),
    run: (input, read) =>
      execInTask(server.task, withErrorsInOutput(argv), { ...access, code: FAILED, input, read }),
    terminate: (id) => query(server, `KILL ${id}`),
  };
}

const probesOf = (table: string): Probe[] => [
  {
    sql: `CHECK TABLE ${table};`,
    // Warnings may precede the status, such as that a MyISAM table was not closed.
    judge: (printed) =>
      /\tcheck\tstatus\tOK$/m.test(printed)
        ? undefined
        : judgeFailure(printed, damaged('table-corrupt', { checker: CHECKER })),
  },
  {
    // CHECK TABLE skips the pages of long values.
    sql: `CHECKSUM TABLE ${table} EXTENDED;\nSHOW WARNINGS;`,
    judge: (printed) =>
      /^[^\t\n]+\t\d+$/m.test(printed) ? undefined : judgeFailure(printed, damaged('table-rows-unreadable')),
  },
];

const MESSAGE = /(?:\tcheck\t\w+\t|^(?:Error|Warning)\t\d+\t|^ERROR \d+ [^:]*: )(.*)/gm;
const MISSING_FILE = /can't find file|file .*not found/i;
/** These come first: CHECK TABLE also ends with "Corrupt" if it cannot open a table for one of these reasons. */
const REASONS: readonly (readonly [message: RegExp, reason: GapCode])[] = [
  [/command denied|access denied/i, 'integrity-privilege-missing'],
  [/doesn't support check/, 'integrity-engine-unsupported'],
  [/unknown (?:storage engine|collation|data type)|is not loaded/i, 'integrity-plugin-missing'],
  [/(?:upgrade|rebuild) required/i, 'integrity-table-needs-upgrade'],
  [/lock wait timeout|deadlock/i, 'integrity-table-locked'],
  [/doesn't exist$/m, 'integrity-table-dropped'],
  [/was interrupted|out of memory|too many open files/i, 'integrity-checker-interrupted'],
];

function judgeFailure(printed: string, damage: Problem): Problem {
  const messages = [...printed.matchAll(MESSAGE)].map(([, message]) => message).join('\n');
  const [, reason] = REASONS.find(([message]) => message.test(messages)) ?? [];
  if (reason !== undefined) return unchecked(reason);
  // A table may be called `checksums`.
  const words = messages.replaceAll(/(?<!\w)'[^'\n]*'|`[^`\n]*`/g, '');
  return reportsDamage(words) || MISSING_FILE.test(words) ? damage : unchecked('integrity-checker-failed');
}
