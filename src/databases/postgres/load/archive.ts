// The formats of pg_dump that only pg_restore reads. It writes them as SQL, so that every dump takes the same way into the server.
import type { Readable } from 'node:stream';
import { DrillError, finding } from '../../../support/errors.ts';
import { type Dump, DUMP_KIND_NAMES } from '../../common/dump-format.ts';
import { verifyWholeTar } from '../../../support/program/whole-tar.ts';
import { runClient, type PostgresServer } from '../server.ts';
import type { DumpScript } from './script.ts';
import { TRUNCATED_DUMP_HINT } from '../../common/load-hints.ts';

/** A directory has to be on a disk. It is that of the container, which goes with the drill. */
const DIRECTORY = `
  directory=$(mktemp -d) && trap 'rm -rf "$directory"' EXIT && trap 'exit 1' TERM && tar -xC "$directory" &&
  contents=$(find "$directory" -name toc.dat | head -n 1) &&
  if [ "$contents" ]; then "$@" "$(dirname "$contents")"; else echo 'pg_restore: error: the tar has no toc.dat, as a dump of pg_dump --format=directory has' >&2; exit 1; fi`;

/**
 * Calls `run` with the dump as SQL.
 * @returns also why pg_restore did not read the dump to its end
 * @throws DrillError `unknown-dump` for one of another database
 */
export async function asSql(
  server: PostgresServer,
  { kind, stream }: Dump,
  run: (sql: Readable) => Promise<DumpScript>,
): Promise<{ readonly script: DumpScript; readonly failure?: string }> {
  if (kind === 'sql') return { script: await run(stream) };
  if (kind !== 'pg-custom' && kind !== 'pg-tar' && kind !== 'tar') {
    stream.destroy();
    throw finding(
      `service ${server.service.service}: expected a Postgres dump, got ${DUMP_KIND_NAMES[kind]}`,
      {
        code: 'unknown-dump',
        hint: 'Under `restore` in the drill file, set the path for this service to a dump from pg_dump or pg_dumpall.',
      },
    );
  }
  // Before version 12, it writes SQL by default.
  const output = Number.parseInt(server.version) < 12 ? [] : ['--file=-'];
  const restore = ['pg_restore', '--no-tablespaces', ...output];
  const argv = kind === 'tar' ? ['sh', '-c', DIRECTORY, 'sh', ...restore] : restore;
  let script: DumpScript | undefined;
  const read = async (sql: Readable): Promise<void> => void (script = await run(sql));
  // pg_restore never ends if such a tar does so too early.
  const input =
    kind === 'pg-tar'
      ? verifyWholeTar(
          stream,
          `service ${server.service.service}: the dump cannot be read`,
          TRUNCATED_DUMP_HINT,
        )
      : stream;
  try {
    await runClient(server, argv, { input, read });
  } catch (cause) {
    // What broke the dump on its way, or ended the server, is not the dump's fault.
    const isOfDump = cause instanceof DrillError && ['postgres-failed', 'torn-archive'].includes(cause.code);
    if (!script || !isOfDump) throw cause;
    return { script, failure: cause.message.replace(/^sh: /, '') };
  }
  if (!script) throw new Error('pg_restore: its output was not read');
  return { script };
}

/** Returns the version of the pg_dump that wrote the archive. Each text in its head has its length in front. */
export const versionIn = (head: Buffer): string | undefined =>
  [...head.toString('latin1').matchAll(/\0[\x03-\x7f]\0{3}(\d+(?:(?:\.\d+)+|(?:beta|rc)\d))/g)].at(-1)?.[1];
