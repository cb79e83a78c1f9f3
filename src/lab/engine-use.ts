// Tells whether an engine is used for something other than drills. It only reads.
import { readFile } from 'node:fs/promises';
import { seconds } from '../support/clock.ts';
import type { ContainerSummary, EngineInfo } from './engine/api.ts';
import { connect } from './engine/connect.ts';
import { listLocalSockets } from './engine/endpoint.ts';
import type { Engine } from './engine/engine.ts';
import { CACHE_LABEL, RUN_LABEL, TOOL_LABEL } from './labels.ts';

/** Also true if the swarm is locked or fails to start. */
export const isInSwarm = ({ Swarm }: EngineInfo): boolean => Swarm.LocalNodeState !== 'inactive';

/** Returns what shows that the engine is in use, such as `it is part of a swarm`; undefined if it is free. */
export async function describeUse(engine: Engine, info: EngineInfo): Promise<string | undefined> {
  if (isInSwarm(info)) return 'it is part of a swarm';
  const [containers, own] = await Promise.all([engine.containers.list({ all: true }), findOwnContainer()]);
  const [first, ...more] = containers
    .filter((one) => one.Id !== own && !isOfDrills(one) && !isAbandoned(one))
    .map(({ Names: [name = ''] }) => name.replace(/^\//, ''));
  if (first === undefined) return undefined;
  return `it has the container "${first}"${more.length > 0 ? ` and ${more.length} more` : ''}`;
}

/** An engine that is there, and does not show that it is free, counts as in use: it may be overloaded, or behind a proxy. */
export async function isEngineInUse(socket: string): Promise<boolean> {
  try {
    const engine = connect(socket).withLimit(seconds(5));
    return (await describeUse(engine, await engine.info())) !== undefined;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    return !['ENOENT', 'ENOTDIR', 'ECONNREFUSED', 'usage'].includes(code);
  }
}

export async function isEngineInUseHere(): Promise<boolean> {
  for (const socket of listLocalSockets()) if (await isEngineInUse(socket)) return true;
  return false;
}

const isOfDrills = ({ Labels }: ContainerSummary): boolean =>
  [RUN_LABEL, TOOL_LABEL, CACHE_LABEL].some((label) => label in Labels);

/**
 * Docker's installation guide leaves `hello-world` on most engines. A stopped container with a project or a mount does count, because a
 * backup job may have stopped it.
 */
const isAbandoned = ({ State, Labels, Mounts }: ContainerSummary): boolean =>
  ['exited', 'created', 'dead'].includes(State) &&
  !('com.docker.compose.project' in Labels) &&
  Mounts.length === 0;

/** Returns the id of the container that this process runs in, such as a CI job's. Docker mounts /etc/hostname from a directory of that name. */
async function findOwnContainer(): Promise<string | undefined> {
  const mounts = await readFile('/proc/self/mountinfo', 'utf8').catch(() => '');
  return /\/([\da-f]{64})\/hostname \/etc\/hostname /.exec(mounts)?.[1];
}
