// Recognises exports: dumps, archives and database copies that a job writes. They keep an age of their own in any backup.
import { posix } from 'node:path';
import { openDump } from '../../databases/common/dump-format.ts';
import { embeddedDatabaseAt } from '../../databases/recognise.ts';
import { isCalledCompressed, isCalledEncrypted, isCalledZip, isTar } from '../../support/file-extensions.ts';
import type { RecoveryPoint, StoredFile } from '../../sources/store.ts';
import { DrillError } from '../../support/errors.ts';
import { OF_SERVERS } from './find-part.ts';
import { isNamedAsDump } from './search/stored-dumps.ts';

const CONFIGURATION =
  /(?:^|\/)(?:\.env[^/]*|[A-Z][a-z]+file|(?:config|settings)\.(?:json|xml|php|py|js))$|\.(?:ya?ml|toml|ini|conf|cfg|cnf|env|properties|pem|key|crt|sh)$/;
const EXPORT_WORD = /(?<![a-z])(?:dump|export|backup|snapshot)s?(?![a-z])|\.(?:rdb|aof|bson|ldif|archive)$/i;
/** Dump programs announce themselves in a comment or a first statement, which a handwritten init.sql lacks. */
const DUMP_HEADER = /^-- .*\bdump\b|^\/\*M?!\d|^PRAGMA foreign_keys=OFF;/im;

export const isNamedAsConfiguration = (path: string): boolean => CONFIGURATION.test(path);

const isNamedAsExport = (path: string): boolean =>
  !isNamedAsConfiguration(path) &&
  (isTar(path) ||
    isCalledZip(path) ||
    isCalledEncrypted(path) ||
    isCalledCompressed(path) ||
    EXPORT_WORD.test(posix.basename(path)));

/** `app.yml.bak` has the file extension of a dump, but a person or an editor has left it. */
function isOldConfiguration(path: string): boolean {
  const { ext } = posix.parse(path);
  return /^\.(?:bak|backup)$/i.test(ext) && isNamedAsConfiguration(path.slice(0, -ext.length));
}

/** Judges by the name alone, for the files of a whole directory. */
export const mayBeExport = (path: string): boolean =>
  !isOldConfiguration(path) &&
  (isNamedAsExport(path) ||
    isNamedAsDump(path) ||
    OF_SERVERS.test(path) ||
    embeddedDatabaseAt(path) !== undefined);

/** Reads the start of the file if its name leaves the question open. An unreadable file counts as an export: the restore reports the error. */
export async function isExport(point: RecoveryPoint, file: StoredFile): Promise<boolean> {
  if (isNamedAsConfiguration(file.path)) return false;
  if (isNamedAsExport(file.path)) return true;
  try {
    const { kind, head, stream } = await openDump(await point.open(file));
    stream.destroy();
    return kind !== 'sql' || DUMP_HEADER.test(head.toString('latin1'));
  } catch (error) {
    const isOtherFormat = error instanceof DrillError && error.code === 'unknown-dump';
    return !isOtherFormat || isNamedAsDump(file.path);
  }
}
