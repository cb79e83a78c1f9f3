// The places on this machine that a drill writes to, and how their free space is read.
import { statfsSync, type StatsFs } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname } from 'node:path';
import { cacheDirectory } from '../cache-directory.mjs';
import { placeInMemory } from '../private-places.ts';

export type Space = Pick<StatsFs, 'bavail' | 'bsize' | 'blocks' | 'ffree'>;

export interface Place {
  /** Follows "free in". */
  readonly name: string;
  /** The change that gives a drill more space there. */
  readonly advice: string;
  /** Whether the nodes write there. */
  readonly hasNodes?: boolean;
  /** Returns undefined if it can't be measured now. */
  read(): Space | undefined | Promise<Space | undefined>;
}

export interface PlaceHere extends Place {
  readonly path: string;
  read(): Space | undefined;
}

export function placeHere(name: string, path: string, advice: string): PlaceHere {
  const read = (at = path): Space | undefined => {
    try {
      return statfsSync(at);
    } catch {
      // A directory that is made later will be on the file system of its parent.
      return dirname(at) === at ? undefined : read(dirname(at));
    }
  };
  return { name: `${name} ${path}`, path, advice, read };
}

const orMove = (how: string): string => `Free disk space there, or ${how} a directory on a larger disk.`;

export const cachePlace = (): PlaceHere =>
  placeHere('the cache directory', cacheDirectory(), orMove('set SWARM_DRILL_CACHE to'));

/** @param options.isEmbedded whether the lab is in the cache @param options.reports the drill's report directory, once there is one */
export const placesHere = async ({
  isEmbedded,
  reports,
}: {
  readonly isEmbedded: boolean;
  readonly reports?: string;
}): Promise<Place[]> => [
  { ...cachePlace(), hasNodes: isEmbedded },
  placeHere('the temporary directory', tmpdir(), orMove('set TMPDIR to')),
  placeHere('the directory', await placeInMemory(), orMove('set XDG_RUNTIME_DIR to')),
  ...(reports === undefined ? [] : [placeHere('the report directory', reports, orMove('set --reports to'))]),
];
