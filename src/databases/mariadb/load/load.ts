// Loads a dump as it is with the client of the service's own image, as an operator does.
import type { Readable } from 'node:stream';
import { type DrillError, finding, usage } from '../../../support/errors.ts';
import { DUMP_KIND_NAMES, openDump } from '../../common/dump-format.ts';
import { listRefused } from '../../common/refused.ts';
import type { MariadbServer } from '../server.ts';
import { found } from '../wording.ts';
import { harmlessOfDatabase } from '../../../support/redaction/database.ts';
import { readOwnAccounts } from './accounts.ts';
import { DumpNotes } from './notes.ts';
import { runToEnd } from './run-to-end.ts';
import { askOwn } from '../../../support/own-question.ts';

/** Why not everything of a dump is in the server; what was looked for and not found is undefined. */
export type Problems = readonly (DrillError | undefined)[];

/**
 * Loads a dump to its end, whatever the server does not take.
 * @param database for a dump that names none
 * @returns also the problems `dump-has-message`, `dump-cut-off`, `mariadb-failed`
 * @throws DrillError `interrupted`; as `openDump`; `usage` for what is no SQL, and when a dump needs a database and none is known
 */
export async function loadSql(
  server: MariadbServer,
  dump: Readable,
  database: string | undefined,
  readAccounts = readOwnAccounts,
) {
  const { kind, head, stream } = await openDump(dump);
  if (kind !== 'sql') {
    stream.destroy();
    throw usage(
      `expected an SQL dump, got ${DUMP_KIND_NAMES[kind]} (service ${server.task.service})`,
      'Use a dump from mariadb-dump or mysqldump. For a dump from mydumper, write `<service>: { load: <dump directory>, with: <myloader command> }` under `restore` in the drill file. In that command, write `$BACKUP` for the path of the dump.',
    );
  }
  const notes = new DumpNotes(head);
  const own = await askOwn('read the accounts of the image', () => readAccounts(server));
  async function* script(): AsyncGenerator<Buffer> {
    yield* notes.watch(stream as AsyncIterable<Buffer>);
    yield Buffer.from(own);
  }
  const { problem, harmless } = await runToEnd(server, script(), database);
  if (database === undefined && problem?.message.includes('ERROR 1046 '))
    throw usage(
      'the dump does not say which database it belongs to',
      "Add `database: <name>` to this dump's entry under `restore` in the drill file, or to the options of `dump()` in a TypeScript drill. Or set MARIADB_DATABASE or MYSQL_DATABASE for the service in the compose file.",
    );
  return {
    notes,
    problems: [flawOf(server, notes), problem],
    warnings:
      harmless === undefined
        ? []
        : [found('dump-needs-force-option', { client: server.client, error: harmless })],
  };
}

/** Returns what is wrong with the dump itself: the server's reason says less. */
function flawOf({ task }: MariadbServer, notes: DumpNotes): DrillError | undefined {
  const { name: node } = task.node;
  const where = `(service ${task.service})`;
  if (notes.message !== undefined)
    return finding(
      `the dump contains a message from the dump program, which is not valid SQL: ${harmlessOfDatabase(notes.message)} ${where}`,
      {
        node,
        code: 'dump-has-message',
        hint: 'A manual restore would stop at that message. In the backup job, send standard error of the dump program to a separate file (no `2>&1`). Then make a new backup.',
      },
    );
  if (!notes.isCutOff) return undefined;
  return finding(`the dump is truncated: it lacks the last lines that its tool writes ${where}`, {
    node,
    code: 'dump-cut-off',
    hint: 'Check the exit code of the dump program, and the free disk space where it writes.',
  });
}

/** @param loaded what there is now, for the output @throws DrillError the first problem, with the others in its output */
export function requireNone(problems: Problems, loaded: string): void {
  const present = problems.filter((one) => one !== undefined);
  const [first] = present;
  if (first === undefined) return;
  const reasons = new Set(present.flatMap((one) => (one.output || one.message).split('\n')));
  const { code, node, hint, refused, message } = first;
  const output = listRefused(loaded, [...reasons]);
  throw finding(message, { code, node, hint, refused, output, isOwnOutput: true });
}
