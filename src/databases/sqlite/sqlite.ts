// SQLite: what tells its files, and how an entry of `restore` brings one back.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ServiceVolume } from '../../lab/containers/volume.ts';
import type { EmbeddedDatabase } from '../database.ts';
import { type DumpFromStore, type Loaded, textField } from '../dumps.ts';
import { advise } from './backup-advice.ts';
import { loadSqlite } from './load.ts';
import { openSqliteRows } from './row-source.ts';
import { finding } from '../../support/errors.ts';

/** No server has to run. The service only owns the volume, and runs the commands of expectations. */
const IMAGE = 'python:3.13-slim';

export const SQLITE = {
  name: 'SQLite',
  kind: 'sqlite',
  isCalled: (path) => /\.(?:db|sqlite3?)$/i.test(path),
  isFile: ({ kind }) => kind === 'sqlite',
  isDump: ({ head }) => head.toString('latin1').startsWith('PRAGMA foreign_keys=OFF;'),
  openRows: openSqliteRows,
  digestModule: () => readFileSync(join(import.meta.dirname, 'sqlite-digests.py'), 'utf8'),
  changeProgram: () => readFileSync(join(import.meta.dirname, 'sqlite-changes.py'), 'utf8'),
  advise,
  dumps: {
    fields: {
      sqlite: textField.describe('pattern of the file'),
      at: textField.optional().describe('its path in the service; required with `stack` or `compose`'),
    },
    family: 'sqlite',
    inVolume: { put },
  },
  alone: {
    wrote: ({ kind }) => kind === 'sqlite' || kind === 'sql',
    sqlSigns: [
      /^-- Adminer\w* \S+ SQLite/m,
      /^(?:PRAGMA |BEGIN TRANSACTION;\s+(?:CREATE|DROP) TABLE )/m,
      /^(?!--)[^'\n]{0,200}\bAUTOINCREMENT\b/im,
    ],
    imageFor: () => IMAGE,
    usualImage: () => IMAGE,
    service: () => ({ command: ['sleep', 'infinity'] }),
    entry: (path) => ({ sqlite: path, at: '/data/db.sqlite' }),
  },
} as const satisfies EmbeddedDatabase;

async function put(file: ServiceVolume & { readonly path: string }, stored: DumpFromStore): Promise<Loaded> {
  if (stored.kind !== 'file') return loadSqlite(file, stored.tar);
  const log = await stored.beside('-wal');
  // SQLite creates and removes both together.
  const index = log ? undefined : await stored.beside('-shm');
  if (index) {
    for (const stream of [index, stored.stream]) stream.on('error', () => undefined).destroy();
    throw finding(
      `${stored.path}: the backup has the -shm file but not the -wal file, which holds the latest changes`,
      {
        code: 'damaged-dump',
        hint: 'Change your backup job so that it also backs up the -wal file. Or make it back up the copy that `sqlite3 <file> .backup` creates.',
      },
    );
  }
  return loadSqlite(file, stored.stream, log);
}
