// Finds the file that `swarm-drill swarm backup` wrote in production, and checks it before any node starts.
import { basename, dirname } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { StoreSource } from '../../../sources/kinds.ts';
import { resolvePath } from '../../../sources/tool.ts';
import { DrillError, usage } from '../../../support/errors.ts';
import { readOpeningKey, readUnlockKey } from '../../../swarm-backup/file/keys.ts';
import { chooseStrategy, readWholeFile } from '../../../swarm-backup/preflight/restore.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { findItem, type FindOptions } from '../../locate/find-stored.ts';

export type SwarmFile = NonNullable<Awaited<ReturnType<typeof findSwarmFile>>>;

/**
 * Reads the swarm file of a drill, to its last byte; undefined if the drill names none.
 * @throws DrillError `usage` for a key that can't be read or does not fit; findings if there is no such file, if it is damaged, and
 * `no-unlock-key`
 */
export async function findSwarmFile(drill: Pick<BackupDrill, 'swarm' | 'from'>, options: FindOptions) {
  const named = namedIn(drill);
  if (!named) return undefined;
  const { identity, passphrase, 'unlock-key': unlockKeyFile } = named;
  const path = (file: string): string => resolvePath(options.base, file);
  return inWordsOfDrill(named.field, async () => {
    const openWith = await readOpeningKey({
      ...(identity !== undefined && { identityFile: path(identity) }),
      ...(passphrase !== undefined && { passphraseFile: path(passphrase) }),
    });
    const unlockKey = unlockKeyFile === undefined ? undefined : readUnlockKey(path(unlockKeyFile), 'backup');
    const item = await findItem(named.from, named.state, options);
    const bytes = await buffer(await item.open());
    const source = { name: basename(item.path), open: () => Readable.from([bytes]) };
    const { manifest, texts } = await readWholeFile({ source, openWith });
    chooseStrategy(manifest, texts, unlockKey);
    return { item, bytes, source, manifest, openWith, unlockKey };
  });
}

type Named = Omit<NonNullable<BackupDrill['swarm']>, 'from'> & {
  readonly from: StoreSource;
  readonly field: 'swarm' | 'from';
};

/** Returns where the drill says that the swarm file is. Without a store, its path is one of this machine. */
export function namedIn({ swarm, from }: Pick<BackupDrill, 'swarm' | 'from'>): Named | undefined {
  const short = from && 'swarm-state' in from ? from : undefined;
  if (swarm && short)
    throw usage(
      'both `swarm` and `from` name a swarm state backup',
      'Keep only one of the two fields in the drill file: remove either `swarm` or `from`.',
    );
  const named = short ? { ...short, state: short['swarm-state'] } : swarm;
  if (!named) return undefined;
  const field = short ? 'from' : 'swarm';
  const store = swarm?.from ?? (short ? undefined : from);
  if (store && !('swarm-state' in store)) return { ...named, from: store, field };
  const { state } = named;
  return { ...named, state: `/${basename(state)}`, from: { directory: dirname(state) }, field };
}

/** The code that opens the file names the options of `swarm restore`: errors get the fields of the drill file instead. */
async function inWordsOfDrill<T>(field: string, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    const { message, code, blame, hint } = error;
    const missing = code === 'not-in-store' ? `${field}: ` : '';
    throw new DrillError(missing + toFields(message, field), {
      code,
      // As with every store: a key that does not fit is a mistake in the drill.
      blame: code.startsWith('wrong-') ? 'usage' : blame,
      hint: hint && toAdvice(hint, field),
      cause: error.cause,
    });
  }
}

/** A hint shows each field with its value. */
function toAdvice(hint: string, field: string): string {
  const withFields = toFields(hint, field, ': <path>');
  return withFields === hint ? hint : `Edit the drill file. ${withFields}`;
}

const toFields = (text: string, field: string, value = ''): string =>
  text
    .replaceAll(', --passphrase-fd', '')
    .replaceAll(
      /--(identity|passphrase|unlock-key)-file/g,
      (_option, key: string) => `\`${field}.${key}${value}\``,
    );
