// The places that a drill writes to, on this machine and on that of the engine, and how their free space is read.
import { existsSync, statfsSync, type StatsFs } from 'node:fs';
import { hostname, platform, tmpdir } from 'node:os';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { placeInMemory } from '../../support/private-places.ts';
import type { EngineInfo } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import type { LabFacts } from '../lab.ts';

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

function placeHere(name: string, path: string, advice: string): Place {
  const read = (at = path): Space | undefined => {
    try {
      return statfsSync(at);
    } catch {
      // A directory that is made later will be on the file system of its parent.
      return dirname(at) === at ? undefined : read(dirname(at));
    }
  };
  return { name: `${name} ${path}`, advice, read };
}

const orMove = (how: string): string => `Free disk space there, or ${how} a directory on a larger disk.`;

/** @param reports the drill's report directory, once there is one */
export const placesHere = async (kind: LabFacts['kind'], reports?: string): Promise<Place[]> => [
  {
    ...placeHere('the cache directory', cacheDirectory(), orMove('set SWARM_DRILL_CACHE to')),
    hasNodes: kind === 'embedded',
  },
  placeHere('the temporary directory', tmpdir(), orMove('set TMPDIR to')),
  placeHere('the directory', await placeInMemory(), orMove('set XDG_RUNTIME_DIR to')),
  ...(reports === undefined ? [] : [placeHere('the report directory', reports, orMove('set --reports to'))]),
];

const OTHER_ENGINE = 'Free disk space there, or select an engine with a larger disk with --engine.';

/** For the time before the engine has an image that could measure it. Returns nothing for an engine on another machine. */
export const dataRootHere = ({ Name, DockerRootDir }: EngineInfo): Place[] =>
  platform() === 'linux' && Name === hostname() && existsSync(DockerRootDir)
    ? [{ ...placeHere("the engine's data root", DockerRootDir, OTHER_ENGINE), hasNodes: true }]
    : [];

/** Answers each line of its input, which is a path. */
const MEASURE = `while read -r path; do stat -f -c '%a %S %b %d' "$path" || echo; done`;

/**
 * Measures where an engine, which may be on another machine, has its volumes and the files of its containers. With the containerd image
 * store, these can be two file systems.
 * @param helper a running container that has all volumes of the engine at `/volumes`
 */
export async function openEnginePlaces(
  engine: Engine,
  { host, address = host }: LabFacts,
  helper: string,
): Promise<Disposable & { readonly places: readonly Place[] }> {
  const [{ DockerRootDir }, { io }] = await Promise.all([
    engine.info(),
    engine.containers.startProcess(helper, ['sh', '-c', MEASURE]),
  ]);
  const answers = createInterface({ input: io })
    .on('error', () => undefined)
    [Symbol.asyncIterator]();
  const measure = async (path: string): Promise<Space | undefined> => {
    if (!io.writable) return undefined;
    io.write(`${path}\n`);
    const answer = await answers.next().catch(() => undefined);
    if (answer?.done !== false || !/^\d+ \d+ \d+ \d+$/.test(answer.value)) return undefined;
    const [bavail = 0, bsize = 0, blocks = 0, ffree = 0] = answer.value.split(' ').map(Number);
    return { bavail, bsize, blocks, ffree };
  };
  const place = (what: string, path: string): Place => ({
    name: `${what} of the engine at ${address}`,
    advice: OTHER_ENGINE,
    hasNodes: true,
    read: () => measure(path),
  });
  return {
    places: [place(`the data root ${DockerRootDir}`, '/volumes'), place('the container storage', '/')],
    [Symbol.dispose]: () => void io.end(),
  };
}
