// Loads one dump for each table, each in a session of its own: a truncated file must not swallow the start of the next one.
import { Readable } from 'node:stream';
import { type DrillError, finding } from '../../../support/errors.ts';
import { once } from '../../../support/once.ts';
import { type DumpFiles, loadEach } from '../../common/dump-files.ts';
import type { Dump } from '../../common/dump-format.ts';
import type { MariadbServer } from '../server.ts';
import { readOwnAccounts } from './accounts.ts';
import { loadSql } from './load.ts';

/** As `loadSql`. Each problem names its file. */
export async function loadSqlFiles(server: MariadbServer, dumps: DumpFiles, database: string | undefined) {
  const readAccounts = once(readOwnAccounts);
  const { results, damages } = await loadEach(dumps, async (dump, path) => {
    const loaded = await loadSql(
      server,
      Readable.from(inAnyOrder(dump), { objectMode: false }),
      database,
      readAccounts,
    );
    return { ...loaded, problems: loaded.problems.flatMap((one) => (one ? inFile(one, path) : [])) };
  });
  const problems = results.flatMap((one) => one.problems);
  return {
    notes: {
      databases: new Set(results.flatMap(({ notes }) => [...notes.databases])),
      characterSets: new Set(results.flatMap(({ notes }) => [...notes.characterSets])),
      isKnownComplete: results.every(({ notes }) => notes.isKnownComplete),
    },
    // A truncated file explains why the server refused what builds on it.
    problems: [
      ...damages,
      ...problems.filter(({ refused }) => !refused),
      ...problems.filter(({ refused }) => refused),
    ],
    warnings: results.flatMap(({ warnings }) => warnings).slice(0, 1),
  };
}

/** Dump programs turn off the checks of foreign keys themselves, unless they are told to leave out their settings. */
async function* inAnyOrder({ head, stream }: Dump): AsyncGenerator<Buffer> {
  if (!/FOREIGN_KEY_CHECKS/i.test(head.toString('latin1'))) yield Buffer.from('SET FOREIGN_KEY_CHECKS=0;\n');
  yield* stream as AsyncIterable<Buffer>;
}

function inFile({ message, output, code, node, hint, refused }: DrillError, path: string): DrillError {
  const named = (lines: string): string => lines.replaceAll(/^/gm, () => `${path}: `);
  return finding(named(message), { code, node, hint, refused, output: output && named(output) });
}
