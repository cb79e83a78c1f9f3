// What a machine needs before it can read a store, told from the fields of `from` alone: the store is not opened.
import { readFile } from 'node:fs/promises';
import type { StorePlace } from './kind.ts';
import { storeKindOf, type StoreSource } from './kinds.ts';
import { readToolEnvironment, resolvePath } from './tool.ts';
import { collectedOf } from './collected.ts';
import { decodeLoosely } from '../support/decode-text.ts';

export interface StoreNeeds extends StorePlace {
  /** Absolute paths: the `env` file, those that it names, and keys. */
  readonly files: readonly string[];
}

/** @param base directory of the drill file */
export async function findStoreNeeds(source: StoreSource, base: string): Promise<StoreNeeds> {
  const named = [source.env, source.key, source['passphrase-file']];
  const files = named.flatMap((name) => (name === undefined ? [] : resolvePath(base, name)));
  const { path, packages, usesSsh } = storeKindOf(source).placeOf(source);
  const keyText = source.key && (await readFile(resolvePath(base, source.key)).then(decodeLoosely, () => ''));
  // A backup job's env file may name production's credentials, which its drill does not read.
  const inEnv = collectedOf(source)?.files ?? (await namedInEnv(source.env, base));
  return {
    usesSsh,
    // Only the program age opens what was encrypted for an SSH key.
    packages: [...packages, ...(/(?:OPENSSH|RSA) PRIVATE KEY/.test(keyText ?? '') ? ['age'] : [])],
    // A `fetch` command fills the directory.
    path: path === undefined || source.fetch !== undefined ? undefined : resolvePath(base, path),
    files: [...files, ...inEnv],
  };
}

/** Returns the files that variables such as RESTIC_PASSWORD_FILE name. */
async function namedInEnv(file: string | undefined, base: string): Promise<string[]> {
  const { env, cwd } = await readToolEnvironment(file, base).catch(() => ({ env: {}, cwd: base }));
  return Object.entries(env).flatMap(([name, value]) =>
    value && /_FILE$|_CREDENTIALS$|^RCLONE_CONFIG$/.test(name) ? resolvePath(cwd, value) : [],
  );
}
