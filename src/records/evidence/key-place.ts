// Where a private key is kept that was asked for inside a repository: under the same path, in the user's configuration directory.
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { settingsDirectory } from '../../support/settings-directory.ts';

export const keysDirectory = (): string => join(settingsDirectory(), 'keys');

/** With the whole path, the keys of two projects may have the same name. */
export const placeOutside = (file: string): string => join(keysDirectory(), resolve(file));

/** Returns the file itself, unless only `keys init` has one for that path. */
export const findKeyFile = (file: string): string =>
  file !== '' && !existsSync(file) && existsSync(placeOutside(file)) ? placeOutside(file) : file;

export function isInRepository(path: string): boolean {
  const above = dirname(resolve(path));
  return above !== resolve(path) && (existsSync(join(above, '.git')) || isInRepository(above));
}
