// Runs SQL to its end, whatever fails in it: one object that the server does not take must not give up those that follow.
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { DrillError, finding } from '../../../support/errors.ts';
import { execInTask } from '../../../lab/containers/task.ts';
import { Refusals } from '../client-error.ts';
import { clientCommand, FAILED, LOAD_OPTIONS, type MariadbServer } from '../server.ts';
import { UNKNOWN_ERROR_HINT } from '../../common/load-hints.ts';

/** Without the second one, newer clients print each statement that failed, with all its rows. */
const OPTIONS = ['--force', '--loose-skip-print-query-on-error', ...LOAD_OPTIONS];
/** Only what the client reports, and that on its standard output: of its standard error, only the end would be kept. */
const REPORTS = ['sh', '-c', 'exec "$@" 2>&1 >/dev/null', 'sh'];
/** A server ends the connection of a statement that is larger than it takes. */
const LOST = /^ERROR (?:1153|2006|2013) /;
const ENDS_IN_STATEMENT = /near '' at/;

/**
 * @param database that the client begins in
 * @returns the problem `mariadb-failed` if the server did not take everything: each reason once, without anything of a row; and what nothing
 * depends on, though a client without `--force` stops there
 * @throws DrillError `interrupted`; what breaks `input`
 */
export async function runToEnd(
  server: MariadbServer,
  input: string | AsyncIterable<Buffer>,
  database?: string,
) {
  const { client, task } = server;
  const into = database === undefined ? [] : [`--database=${database}`];
  const { argv, ...access } = clientCommand(server, [client, ...OPTIONS, ...into]);
  const refusals = new Refusals();
  const read = async (reports: Readable): Promise<void> => {
    for await (const line of createInterface({ input: reports })) refusals.take(line);
  };
  const options = { ...access, input: Readable.from(input, { objectMode: false }), read, code: FAILED };
  const failure = await execInTask(task, [...REPORTS, ...argv], options).then(
    () => [],
    (cause: unknown) => {
      if (!(cause instanceof DrillError) || cause.code !== FAILED) throw cause;
      return [cause.message.replace(/^sh: /, '')];
    },
  );
  const reasons = [...refusals.list(), ...failure];
  const [reason] = reasons;
  const { harmless } = refusals;
  if (reason === undefined) return { problem: undefined, harmless };
  const problem = finding(`${client}: ${reason} (service ${task.service})`, {
    code: FAILED,
    refused: !ENDS_IN_STATEMENT.test(reason),
    node: task.node.name,
    output: reasons.join('\n'),
    isOwnOutput: true,
    hint: LOST.test(reason)
      ? 'Raise the packet limit of the server to fit the largest row, e.g. with --max-allowed-packet=1G, and load the dump again.'
      : UNKNOWN_ERROR_HINT,
  });
  return { problem, harmless };
}
