// psql in the container of the server, which runs a dump to its end whatever fails in it.
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { runDumpClient } from '../dump-client.ts';
import { connectionTo, failureOf, type PostgresServer } from '../server.ts';
import type { Problems } from './problems.ts';
import type { DumpScript } from './script.ts';

/** With both streams in one, an error comes before the mark that follows its statement. */
const PSQL = ['sh', '-c', 'exec psql "$@" 2>&1', 'psql', '-XAtq', '-f', '-'];
const VARIABLES = ['ECHO=errors', 'VERBOSITY=verbose', 'SHOW_CONTEXT=never', 'ON_ERROR_STOP=off'];

/** The server logs no statement of this session, as they have rows and passwords. */
const UNLOGGED = { lc_messages: 'C', log_min_messages: 'panic' };

export const ENDS_IN_STATEMENT = 'the dump ends too early: in the middle of a statement';

/**
 * Runs the script in a database, to its end if the server does not end.
 * @param problems takes what psql reports
 * @returns why the script was not run to its end: psql has lost its connection, there is no such database, or the script is cut off
 * @throws DrillError as `runClient`; what breaks the script
 */
export async function runScript(
  server: PostgresServer,
  database: string,
  script: DumpScript,
  problems: Problems,
): Promise<string | undefined> {
  problems.last = undefined;
  const [before, after, end] = [randomUUID(), randomUUID(), randomUUID()];
  let failedBefore = 0;
  let hasEnded = false;
  let answer = Promise.withResolvers<boolean>();

  async function* accepts(copy: Buffer): AsyncGenerator<Buffer, boolean> {
    answer = Promise.withResolvers();
    yield Buffer.concat([Buffer.from(`\\echo ${before}\n`), copy, Buffer.from(`\\.\n\\echo ${after}\n`)]);
    return answer.promise;
  }
  async function* lines(): AsyncGenerator<Buffer> {
    yield* script.forPsql(accepts);
    yield Buffer.from(`\n\\echo ${end}\n`);
  }
  const read = async (output: Readable): Promise<void> => {
    for await (const line of createInterface({ input: output }))
      if (line === before) failedBefore = problems.count;
      else if (line === after) answer.resolve(problems.count === failedBefore);
      else if (line === end) hasEnded = true;
      else problems.take(line);
    answer.resolve(false);
  };
  const argv = [...PSQL, ...VARIABLES.flatMap((one) => ['-v', one]), '-d', connectionTo(database)];
  const input = Readable.from(lines(), { objectMode: false });
  const ran = runDumpClient(server, argv, { settings: UNLOGGED, read, input });
  const failure = await ran.then(() => undefined, failureOf);
  if (hasEnded) return undefined;
  // An open quote has taken the mark.
  return problems.last ?? failure?.message ?? ENDS_IN_STATEMENT;
}
