// Finds the dumps and folders of a stack in a backup: first by their names, then in the tar of each volume, then in other tars, which takes longest.
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { runsSql } from '../../../databases/recognise.ts';
import { findKept, type KeptPlace } from '../../../project/mounts/kept.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { hintOf, reasonOf } from '../../../support/errors.ts';
import { isCalledZip } from '../../../support/file-extensions.ts';
import { primariesOf } from './dump-jobs.ts';
import { type Files, findPlace } from './folders.ts';
import { dumpFor, findDumps, type StoredDump } from './stored-dumps.ts';
import { joinTableDumps } from './table-directories.ts';
import { findTars, type FoundTar, type Tar, tarsAmong } from './tars.ts';

export interface SearchResult {
  /** Also what is in tars that no place is called like. */
  readonly files: Files;
  readonly dumps: readonly StoredDump[];
  /** Those of one place each, by its name. */
  readonly tars: ReadonlyMap<string, FoundTar>;
  /** The first archive that could not be listed, and why. */
  readonly unreadable?: string | undefined;
}

interface SearchContext {
  readonly stack: StackFacts;
  /** Those that may be in a backup. */
  readonly places: readonly KeptPlace[];
  /** Archives of the store: one that is called like a volume has that volume, whatever folders are in the others. */
  readonly archives: readonly Tar[];
  /** Tars among the files of the store. */
  readonly tars: readonly Tar[];
}

export async function search(
  files: Files,
  archives: readonly Tar[],
  stack: StackFacts,
): Promise<SearchResult> {
  const places = findKept(stack).filter(({ kind, role }) => kind !== 'anonymous' && role === 'data');
  const context = { stack, places, archives, tars: findArchives(files, places, stack) };
  const named = await findNamed(files, context);
  // A directory that is named like the volume of a server may hold its packed dump instead.
  const isCopied = (server: ServiceFacts): boolean => {
    const own = places.filter((place) => place.server === server);
    const folders = foldersOf(files, own, stack);
    return own.length > 0 && !context.tars.some(({ path }) => folders.some((one) => isWithin(path, one)));
  };
  if (neededIn(named, context).length === 0 && undumpedIn(named, stack).every(isCopied)) return named;
  return openOthers(named, context);
}

const foldersOf = (files: Files, places: readonly KeptPlace[], stack: StackFacts): string[] =>
  places.flatMap((place) => findPlace(files, place, stack)).map(({ path }) => path);

/** A zip with any name counts, unless it is among the files of an application. Those named after the stack are opened first. */
function findArchives(files: Files, places: readonly KeptPlace[], stack: StackFacts): Tar[] {
  const called = tarsAmong(files.values());
  const ofApplications = foldersOf(
    files,
    places.filter(({ server }) => !server),
    stack,
  );
  const isOutside = (path: string): boolean => !ofApplications.some((one) => isWithin(path, one));
  const zips = tarsAmong(files.values(), (path) => isCalledZip(path) && isOutside(path))
    .filter(({ series }) => !called.some((one) => one.series === series))
    .sort((a, b) => Number(b.path.includes(stack.name)) - Number(a.path.includes(stack.name)));
  return [...called, ...zips];
}

async function findNamed(files: Files, context: SearchContext): Promise<SearchResult> {
  const { stack, places, archives, tars } = context;
  const dumps = joinTableDumps(await findDumps(files.values(), stack), files.values());
  const copied = places.filter((place) => !isDumped(place, dumps, stack));
  const ofArchives = await findTars(archives, copied, stack);
  const left = leftIn({ files, dumps, tars: ofArchives }, context);
  return { files, dumps, tars: new Map([...ofArchives, ...(await findTars(tars, left, stack))]) };
}

/** All of a tar has to be read. */
const MOST_TARS = 5;

/** Adds what is in tars that no place is called like. */
async function openOthers(found: SearchResult, { stack, tars }: SearchContext): Promise<SearchResult> {
  const used = [...found.tars.values()].flatMap(({ folders }) => folders);
  const others = tars.filter(({ series }) => !used.some(({ pattern }) => pattern.startsWith(series)));
  const lists = await Promise.allSettled(others.slice(0, MOST_TARS).map(({ list }) => list()));
  const [unreadable] = lists.flatMap((one) =>
    one.status === 'rejected'
      ? `${reasonOf(one.reason)}. ${hintOf(one.reason) ?? ''}`.replace(/[.\s]+$/, '')
      : [],
  );
  // A tar that is called like a volume may have the dump beside its folder.
  const ofPlaces = [...found.tars.values()].flatMap((tar) => (tar.folders.length > 1 ? tar.files : []));
  const inside = [...lists.flatMap((one) => (one.status === 'fulfilled' ? one.value : [])), ...ofPlaces];
  const files = new Map([...found.files, ...inside.map((one) => [one.file.path, one] as const)]);
  // They may have the same dumps again.
  if (undumpedIn(found, stack).length === 0) return { ...found, files, unreadable };
  return {
    ...found,
    files,
    unreadable,
    dumps: [...found.dumps, ...joinTableDumps(await findDumps(inside, stack), inside)],
  };
}

const leftIn = ({ files, dumps, tars }: SearchResult, { places, stack }: SearchContext): KeptPlace[] =>
  places.filter(
    (place) =>
      !tars.has(place.name) && !isDumped(place, dumps, stack) && findPlace(files, place, stack).length === 0,
  );

/** Without those that probably are made again, such as caches. */
const neededIn = (found: SearchResult, context: SearchContext): KeptPlace[] =>
  leftIn(found, context).filter(({ guess }) => guess === undefined);

const isDumped = ({ server }: KeptPlace, dumps: readonly StoredDump[], stack: StackFacts): boolean =>
  server !== undefined && runsSql(server) && dumpFor(server, stack, dumps) !== undefined;

const undumpedIn = ({ dumps }: SearchResult, stack: StackFacts): ServiceFacts[] =>
  primariesOf(stack).filter((server) => !dumpFor(server, stack, dumps));
