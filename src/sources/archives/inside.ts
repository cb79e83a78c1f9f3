// Tars that are files of a store: each is searched, listed and read as if it were an archive of its own.
import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import { COMPRESSED_TAR, ZIP } from '../../support/file-extensions.ts';
import { listedPoints } from '../listing.ts';
import type { RecoveryPoint, StoredFile } from '../store.ts';
import { explainArchive } from './explain.ts';
import { NO_KEYS } from './keys.ts';
import { listTar, packedIn, readFromTar, extractMembers, membersOf } from './tar.ts';
import { unseal } from './unseal.ts';

const INTO_TAR = new RegExp(
  String.raw`^(.*?(?:(?:\.tar|${ZIP})(?:[.*?][^/]*)?|${COMPRESSED_TAR}))(/.*)$`,
  'i',
);

/** Splits a pattern that goes on inside of a tar, such as `/uploads-*.tgz/uploads`. A slash at the end means all that the tar has. */
export function splitAtTar(pattern: string): { readonly tar: string; readonly inside: string } | undefined {
  const [, tar, inside] = INTO_TAR.exec(pattern) ?? [];
  return tar === undefined || inside === undefined ? undefined : { tar, inside: posix.normalize(inside) };
}

/** Returns the tar as a recovery point, with the name and the age of the one that has it. */
export function openInside(outer: RecoveryPoint, file: StoredFile): RecoveryPoint {
  const open = async (): Promise<Readable> => unseal(await outer.open(file), outer.keys ?? NO_KEYS);
  const inWords = <T>(work: Promise<T>): Promise<T> =>
    work.catch((error: unknown) => {
      throw explainArchive(file.path, outer.name, error);
    });
  const { id, name, host, takenAt, evidence, series, keys } = outer;
  const inner: RecoveryPoint = listedPoints()(
    {
      id: `${id}:${file.path}`,
      name,
      host,
      takenAt,
      evidence,
      series,
      keys,
      isSlow: true,
      open: (one) => inWords(open().then((tar) => (one.type === 'directory' ? tar : readFromTar(tar, one)))),
      packed: async ({ path }) => packedIn(path, await inner.listAll('/')),
      restorePart: (part, folder) =>
        inWords(open().then((tar) => extractMembers(tar, membersOf(part), folder))),
    },
    () => inWords(open().then(listTar)),
  );
  return inner;
}
