// What decrypts files of a store, whichever kind of store has them.
import { readBytes, readText } from '../../support/read-text.ts';
import type { CommonFields } from '../kind.ts';
import type { Keys, Store } from '../store.ts';
import { readToolEnvironment, resolvePath } from '../tool.ts';
import { knowSecrets } from '../../support/redaction/names.ts';

/** GPG uses those of this account. */
export const NO_KEYS: Keys = { keyFile: undefined, key: undefined, passphrase: undefined };

/** The environment file of the backup companion has the passphrase, too. @throws DrillError `usage` for a file that can't be read */
export async function readKeys(
  { env: environment, key, 'passphrase-file': file }: CommonFields,
  base: string,
): Promise<Keys> {
  const { env } = await readToolEnvironment(environment, base);
  const path = (name?: string) => (name === undefined ? undefined : resolvePath(base, name));
  const [keyFile, passphraseFile] = [path(key), path(file)];
  const written = passphraseFile && (await readText(passphraseFile)).replace(/\n$/, '');
  knowSecrets([written]);
  return {
    keyFile,
    key: keyFile === undefined ? undefined : await readBytes(keyFile),
    passphrase: written ?? env['GPG_PASSPHRASE'] ?? env['AGE_PASSPHRASE'] ?? env['ZIP_PASSWORD'],
  };
}

/** Each recovery point gets them, for the files in it. */
export const withKeys = (store: Store, keys: Keys): Store => ({
  ...store,
  points: async (sought) => (await store.points(sought)).map((point) => ({ ...point, keys })),
});
