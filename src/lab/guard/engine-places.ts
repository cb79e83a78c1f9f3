// The places of an ordinary engine that a drill writes to, and how their free space is read.
import { existsSync } from 'node:fs';
import { hostname, platform } from 'node:os';
import { createInterface } from 'node:readline';
import { type Place, type PlaceHere, placeHere, type Space } from '../../support/space/places.ts';
import type { EngineInfo } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import type { LabFacts } from '../lab.ts';

const OTHER_ENGINE = 'Free disk space there, or select an engine with a larger disk with --engine.';

/** For the time before the engine has an image that could measure it. Returns nothing for an engine on another machine. */
export const dataRootHere = ({ Name, DockerRootDir }: EngineInfo): PlaceHere[] =>
  platform() === 'linux' && Name === hostname() && existsSync(DockerRootDir)
    ? [{ ...placeHere("the engine's data root", DockerRootDir, OTHER_ENGINE), hasNodes: true }]
    : [];

/** Answers each line of its input, which is a path. */
const MEASURE = `while read -r path; do stat -f -c '%a %S %b %d' "$path" || echo; done`;

/**
 * Measures where an engine, which may be on another machine, has its volumes and the files of its containers. With the containerd image
 * store, these can be two file systems.
 * @param helper a running container whose `/volumes` is on the file system of the engine's volumes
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
