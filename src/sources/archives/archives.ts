// Tars with a date in their names, as offen/docker-volume-backup writes them: compressed, often encrypted, somewhere else.
import { realpath } from 'node:fs/promises';
import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import { z } from 'zod';
import { type DatedName, readNames } from '../../support/dates-in-names.ts';
import { says } from '../age.ts';
import { DATE_IN_NAME, FILE_TIME } from '../wording.ts';
import { DIRECTORY } from '../directory/directory.ts';
import { matches } from '../find.ts';
import { COMMON_FIELDS, sourceText, type StoreKind } from '../kind.ts';
import { listedPoints } from '../listing.ts';
import { isNamedAsManifest } from '../manifest-name.ts';
import { isRemote, placeOfAddress } from '../rclone.ts';
import type { Keys, RecoveryPoint, Store, StoredFile } from '../store.ts';
import { readToolEnvironment, resolvePath } from '../tool.ts';
import { type Chain, explainChain, isIncremental } from './chain.ts';
import {
  isCalledEncrypted,
  isCalledZip,
  isTar,
  withoutArchiveExtension,
} from '../../support/file-extensions.ts';
import { explainArchive } from './explain.ts';
import { findLocation } from './location.ts';
import { listTar, packedIn, readFromTar, extractMembers, membersOf } from './tar.ts';
import { unseal } from './unseal.ts';

/** Whether the last part of an address is a name of archives, or a pattern for them, and no directory. */
export const namesFiles = (address: string): boolean =>
  /[*?]/.test(posix.basename(address)) || isTar(address) || isCalledZip(address);

const ArchivesSource = z.strictObject({
  archives: sourceText.describe(
    'directory or address with tar, zip or 7z files; its last part may be a pattern for their names',
  ),
  ...COMMON_FIELDS,
});
export type ArchivesSource = z.infer<typeof ArchivesSource>;

export const ARCHIVES = {
  field: 'archives',
  schema: ArchivesSource,
  isFolder({ names, hasDumps }) {
    // GitLab reads its tar as a whole.
    const tars = names.filter((name) => isTar(name) && !name.endsWith('_gitlab_backup.tar'));
    // Dumps beside tars are only seen in a directory. Only archives are decrypted.
    return tars.length > 0 && (!hasDumps || tars.some(isCalledEncrypted));
  },
  isAddress: () => false,
  variable: undefined,
  isRepository: false,
  hasOneName: false,
  placeOf: ({ archives }) => placeOfAddress(archives),
  open: openArchives,
} satisfies StoreKind<ArchivesSource>;

export async function openArchives(source: ArchivesSource, base: string, keys: Keys): Promise<Store> {
  const environment = await readToolEnvironment(source.env, base);
  const isPattern = namesFiles(source.archives);
  // `latest` may be a link to the newest, whose name has a date.
  const linked = isPattern && (await realpath(resolvePath(base, source.archives)).catch(() => undefined));
  const { dir, base: last } = posix.parse(linked || source.archives);
  const address = isPattern ? dir : source.archives;
  const location = await findLocation(address, base, environment);
  const files = await location.list();
  const [directory] = files.some(({ name }) => isNamedAsManifest(name))
    ? await (await DIRECTORY.open({ directory: address, env: source.env }, base)).points()
    : [];
  const listed = files.filter(({ name }) => matches(isPattern ? last : '*', name));
  // Zips beside tars are those of another job, unless the pattern leaves out the tars.
  const isArchive = listed.some(({ name }) => isTar(name)) ? isTar : isCalledZip;
  const found = listed.filter(({ name }) => isArchive(name));
  const written = readNames(found);
  const pointOf = listedPoints();
  const list = async (name: string): Promise<StoredFile[]> =>
    listTar(await unseal(await location.open(name), keys));
  const chainOf = (index: number): Chain => {
    const dated = found.map(({ name, changedAt }, at) => ({
      name,
      series: written[at]?.series ?? '',
      at: written[at]?.date?.at ?? changedAt,
    }));
    const own = dated[index] as (typeof dated)[number];
    const all = dated.filter(({ series }) => series === own.series).sort((a, b) => a.at - b.at);
    const names = all.map(({ name }) => name);
    const isPlain =
      !isRemote(address) && !names.some(isCalledEncrypted) && String(names) === String(names.toSorted());
    const local = isPlain ? { directory: resolvePath(base, address), pattern: own.series } : undefined;
    return { earlier: names.slice(0, all.indexOf(own)).reverse(), list, local };
  };
  const points = found.map(({ name, changedAt }, index) => {
    const { series: named, date } = written[index] as DatedName;
    // The job may have begun to encrypt them.
    const series = withoutArchiveExtension(named);
    const evidence = [...says(DATE_IN_NAME, date), ...says(FILE_TIME, new Date(changedAt))];
    const open = async (): Promise<Readable> => unseal(await location.open(name), keys);
    const inWords = <T>(work: Promise<T>): Promise<T> =>
      work.catch((error: unknown) => {
        throw explainArchive(name, location.name, error);
      });
    const point: RecoveryPoint = pointOf(
      {
        id: name,
        name: `archive ${name}`,
        host: source.host,
        evidence,
        series,
        isSlow: true,
        beside: directory && { ...directory, keys },
        open: (file) =>
          inWords(open().then((tar) => (file.type === 'directory' ? tar : readFromTar(tar, file)))),
        packed: async ({ path }) => packedIn(path, await point.listAll('/')),
        restorePart: (part, folder) =>
          inWords(open().then((tar) => extractMembers(tar, membersOf(part), folder))),
      },
      () =>
        inWords(
          list(name).catch(async (error: unknown) => {
            throw isIncremental(error) ? await explainChain(error, chainOf(index)) : error;
          }),
        ),
    );
    return point;
  });
  return {
    name: location.name,
    isEncrypted: found.every(({ name }) => isCalledEncrypted(name)),
    others: listed.flatMap(({ name }) => (isArchive(name) ? [] : name)),
    archives: {
      all: files.map(({ name, changedAt }) => ({ path: `/${name}`, changedAt })),
      matched: found.map(({ name }) => `/${name}`),
    },
    points: async () => points,
  };
}
