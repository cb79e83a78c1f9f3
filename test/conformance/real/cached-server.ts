// Keeps the data directory of a filled server in the cache, so that only the first run waits for migrations.
import { rm } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { execa } from 'execa';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import { LocalDatabase, type LocalKind } from '../../support/local-database.ts';

/** Runs a client of the server, and returns its output. @throws Error if it fails */
export function run(server: LocalDatabase, argv: readonly string[], input: string | Buffer = ''): Buffer {
  const { status, stdout, stderr } = server.byHand(argv, input);
  if (status !== 0) throw new Error(`${argv.join(' ')} exited with code ${status}: ${stderr}`);
  return stdout;
}

/** Runs SQL in the database `shop`, and returns the rows without a header. @throws Error if a statement fails */
export function query(server: LocalDatabase, sql: string): string {
  const client =
    server.kind === 'postgres'
      ? ['psql', '--no-align', '--tuples-only', '--quiet', '--set=ON_ERROR_STOP=1']
      : ['mariadb', '--skip-column-names'];
  return String(run(server, [...client, 'shop'], sql)).trim();
}

export interface ServerRecipe {
  readonly name: string;
  /** Everything that decides what `fill` creates, other than the version of the server. */
  readonly inputs: unknown;
  readonly fill: (server: LocalDatabase) => Promise<void>;
}

/** Replaces the data of a new server with the files of one that `fill` has written to. No dump is involved. */
export async function fillFromCache(
  server: LocalDatabase,
  { name, inputs, fill }: ServerRecipe,
): Promise<void> {
  const key = keyOf(inputs, query(server, 'SELECT version()'));
  const archive = await cached(`conformance/${name}-${server.kind}@${key}.tar`, (path) =>
    build(server.kind, fill, path),
  );
  await server.restart(async (data) => {
    await rm(data, { recursive: true });
    await execa('tar', ['--extract', '--file', archive, '--directory', dirname(data)]);
  });
}

async function build(kind: LocalKind, fill: ServerRecipe['fill'], archive: string): Promise<void> {
  await using server = await LocalDatabase.start(kind);
  await fill(server);
  await server.restart((data) =>
    execa('tar', ['--create', '--sparse', '--file', archive, '--directory', dirname(data), basename(data)]),
  );
}
