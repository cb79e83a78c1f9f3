// Files that are encrypted themselves, such as shop.sql.gpg: drills read them as if they were not.
import type { Readable } from 'node:stream';
import { readStart } from '../../support/program/decompress.ts';
import type { RecoveryPoint, StoredFile, StoredItem } from '../store.ts';
import { explainArchive } from './explain.ts';
import { NO_KEYS } from './keys.ts';
import { isEncrypted, unseal } from './unseal.ts';
import { isZip } from './zip.ts';
import { isCalledEncrypted, isCalledZip } from '../../support/file-extensions.ts';

/**
 * Returns the bytes as they are if their beginning does not show that they are encrypted. A zip or 7z file becomes a tar.
 * @throws DrillError as `explainArchive`, and so does the stream
 */
export async function decrypt(
  stored: Readable,
  { path }: Pick<StoredFile, 'path'>,
  { name, keys = NO_KEYS }: Pick<RecoveryPoint, 'name' | 'keys'>,
): Promise<Readable> {
  const { head, from } = await readStart(stored);
  const start = head.toString('latin1');
  if (!isEncrypted(start) && !isZip(start)) return from(0);
  const explain = (error: unknown): unknown => explainArchive(path, name, error);
  try {
    return (await readStart(await unseal(from(0), keys, stored), explain)).from(0);
  } catch (error) {
    stored.destroy();
    throw explain(error);
  }
}

/** Opens a file that the drill reads itself, such as a dump. */
export async function openDecrypted(item: Pick<StoredItem, 'open' | 'decrypt'>): Promise<Readable> {
  const stored = await item.open();
  return item.decrypt ? item.decrypt(stored) : stored;
}

/** Tries the key before anything starts. @throws DrillError as `decrypt` */
export async function requireKey(item: StoredItem | undefined): Promise<void> {
  if (item?.kind === 'file' && (isCalledEncrypted(item.path) || isCalledZip(item.path)))
    (await openDecrypted(item)).destroy();
}
