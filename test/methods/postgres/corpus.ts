// Loads the corpus of test/fixtures/databases into a server, and compares a server with what that had.
import { readFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { differencesBetween } from '../../../src/lab/swarm/differences.ts';
import { compareDatabases } from '../../../src/pipeline/verify/baseline/databases/compare-objects.ts';
import { readDatabase, type DatabaseContents, type SqlRunner } from './database-contents.ts';

const CORPUS = join(import.meta.dirname, '../../fixtures/databases');

/** By database, in the order of their creation. */
export type Corpus = Readonly<Record<string, DatabaseContents>>;

export async function loadCorpus(server: SqlRunner): Promise<Corpus> {
  const list = async (): Promise<string[]> =>
    JSON.parse(await server.sql('SELECT json_agg(datname ORDER BY oid) FROM pg_database')) as string[];
  const others = await list();
  for (const file of (await readdir(CORPUS)).filter((name) => name.endsWith('.sql')).sort())
    await server.sql(await readFile(join(CORPUS, file), 'utf8'));
  const corpus: Record<string, DatabaseContents> = {};
  for (const name of await list())
    if (!others.includes(name)) corpus[name] = await readDatabase(server, name);
  return corpus;
}

/** Returns by database what is not as it was. */
export async function differencesFrom(
  corpus: Corpus,
  server: SqlRunner,
): Promise<Record<string, readonly string[]>> {
  const found: Record<string, readonly string[]> = {};
  for (const [name, was] of Object.entries(corpus)) {
    const is = await readDatabase(server, name);
    const { schema, grants } = compareDatabases(was.objects, is.objects);
    const all = [...schema, ...grants, ...differencesBetween('rows', was.rows, is.rows)];
    if (all.length > 0) found[name] = all;
  }
  return found;
}
