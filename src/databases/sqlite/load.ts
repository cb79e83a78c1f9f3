// An SQLite database, or its dump as SQL, put into the volume of a service before that starts.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { Numbers } from '../../model/contents.ts';
import { finding } from '../../support/errors.ts';
import { harmlessOfDatabase } from '../../support/redaction/database.ts';
import { DUMP_KIND_NAMES, openDump } from '../common/dump-format.ts';
import { prepareVolume, runAsRoot, type ServiceVolume } from '../../lab/containers/volume.ts';
import { cannotAsk } from '../../support/own-question.ts';
import { warnOf } from '../dumps.ts';
import { found } from './wording.ts';

const readProgram = (): string => readFileSync(join(import.meta.dirname, 'load-sqlite.py'), 'utf8');

/** Its exit code if SQLite refuses the data. */
const REFUSED = 3;
/** An application may bring these along, and the SQLite of the drill lacks them. */
const OF_OTHER_BUILD = /no such (?:module|collation sequence|tokenizer)|unknown function|no such function/;
/** The body of a trigger also starts with BEGIN. */
const BEGINS_TRANSACTION = /^BEGIN(?: DEFERRED| IMMEDIATE| EXCLUSIVE)?(?: TRANSACTION)?;/im;
const AS_FILES =
  'The database needs an extension that the SQLite of swarm-drill lacks. In the drill file, use `files` instead of `sqlite` to restore the directory that contains the database. Then check the data through the application, with `expect`.';

/**
 * Writes the file, and checks it with `PRAGMA integrity_check`. If that fails, a file that was there stays as it is.
 * @param target `path`: of the database's file, relative to the root of the volume
 * @param log the file `-wal` beside that of a running application, which has the last changes
 * @throws DrillError `dump-failed` with SQLite's first reason, and all as its output; as `openDump`
 */
export async function loadSqlite(
  target: ServiceVolume & { readonly path: string },
  dump: Readable,
  log: Readable = Readable.from([]),
) {
  const { kind, head, stream } = await openDump(dump);
  if (kind !== 'sqlite' && kind !== 'sql') {
    stream.destroy();
    throw finding(`${target.path}: expected an SQLite database or its dump, got ${DUMP_KIND_NAMES[kind]}`, {
      code: 'unknown-dump',
      hint: 'Check that this is the right file. To back up an SQLite database, run `sqlite3 app.db ".backup copy.db"` or `sqlite3 app.db .dump > app.sql`.',
    });
  }
  await prepareVolume(target);
  const before = await buffer(log);
  async function* both(): AsyncGenerator<Buffer> {
    if (kind === 'sqlite') yield before;
    yield* stream as AsyncIterable<Buffer>;
  }
  const argv = [
    ...['python3', '-c', readProgram(), posix.join('/volume', target.path)],
    ...[kind, kind === 'sqlite' ? String(before.length) : '0'],
  ];
  const input = Readable.from(both(), { objectMode: false });
  const { exitCode, output, stderr } = await runAsRoot(target, '/volume', argv, { input });
  if (exitCode !== 0) {
    const reason = harmlessOfDatabase(stderr.trim().split('\n').at(-1) ?? '');
    const isOfData = stderr
      .trim()
      .split('\n')
      .some((line) => !OF_OTHER_BUILD.test(line));
    const isRejected = exitCode === REFUSED && isOfData;
    const failed = finding(
      `${target.path}: ${kind === 'sqlite' && isRejected ? describeRejected(reason) : reason}`,
      {
        code: 'dump-failed',
        node: target.node.name,
        output: stderr,
        hint: 'Restore an older backup. A database file can be inconsistent if it is copied while it is in use. Make your backup job run `sqlite3 app.db ".backup backup.db"`, and back up the file backup.db.',
      },
    );
    throw isRejected ? failed : cannotAsk('check the database', failed, AS_FILES);
  }
  const { tables, definitions, fullTextDiffers } = JSON.parse(output) as {
    readonly tables: Numbers;
    readonly fullTextDiffers: boolean;
    readonly definitions: Readonly<Record<string, string>>;
  };
  const rows = Object.values(tables);
  return {
    tables: rows.length,
    rows: rows.reduce((sum, one) => sum + one, 0),
    counted: { amounts: { tables }, flaws: {}, definitions },
    // Only a transaction has an end that can be missing.
    isKnownComplete: kind === 'sqlite' || BEGINS_TRANSACTION.test(head.toString('latin1')),
    ...warnOf(fullTextDiffers ? [found('dump-full-text-index-stale')] : []),
  };
}

const describeRejected = (reason: string): string =>
  reason.endsWith('the dump has no table')
    ? 'the database has no table, as after a copy of an open database without its -wal file'
    : `SQLite reports that the database is damaged: ${reason}`;
