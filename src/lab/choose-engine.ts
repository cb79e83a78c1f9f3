// Which engine a run uses: the named one, else one that answers on this machine and is not production's, else an embedded lab.
import { DrillError } from '../support/errors.ts';
import { embeddedObstacle } from './embedded.ts';
import { connect } from './engine/connect.ts';
import { isEmbedded, namedEngine } from './engine/contexts.ts';
import { findEngine, openEndpoint } from './engine/endpoint.ts';
import { howToReach } from './engine/reach.ts';
import { isNamed } from './image/images.ts';
import type { LabOptions } from './lab.ts';
import { RUN_LABEL, TOOL_LABEL } from './labels.ts';

export type ChosenEngine =
  { readonly kind: 'embedded' } | { readonly kind: 'named' | 'found'; readonly address: string };

interface Wanted {
  readonly engine?: string | undefined;
  readonly images?: LabOptions['images'];
  /** Default: whether one of the images is of a Compose project. */
  readonly isForProject?: boolean;
}

/** @throws DrillError `no-engine` with what was tried; `engine-in-use` */
export async function chooseEngine({
  engine,
  images = [],
  isForProject = images.some((image) => isNamed(image) && image.isOfProject === true),
}: Wanted): Promise<ChosenEngine> {
  const named = namedEngine(engine);
  const obstacle = embeddedObstacle();
  if (named !== undefined && !isEmbedded(named)) return { kind: 'named', address: named };
  if (named !== undefined) {
    if (obstacle === undefined) return { kind: 'embedded' };
    throw new DrillError(`the embedded lab (swarm-drill's own Docker engine) can't start: ${obstacle}`, {
      code: 'no-engine',
      hint: 'Run as root on Debian or Ubuntu, or pass a throwaway Docker engine with --engine.',
    });
  }
  const { host, tried } = await findEngine();
  const others = host !== undefined && isForProject ? await listOfOthers(host) : [];
  if (host !== undefined && others.length === 0) return { kind: 'found', address: host };
  if (obstacle === undefined) return { kind: 'embedded' };
  if (host !== undefined)
    throw new DrillError(
      `the engine at ${host} may be a production engine: it has ${describeOthers(others)}; swarm-drill can't start an engine of its own, because ${obstacle}`,
      {
        code: 'engine-in-use',
        hint: `Run swarm-drill as root on Debian or Ubuntu, so that it can start an engine of its own. Or use an engine on another machine: --engine ssh://user@host. To allow drills to start privileged containers on this engine anyway, pass --engine ${host}.`,
      },
    );
  throw new DrillError(
    `no Docker engine to drill on: ${tried.join('; ')}; swarm-drill can't start an engine of its own, because ${obstacle}`,
    {
      code: 'no-engine',
      hint:
        howToReach(tried.join('; ')) ??
        'Start Docker, or name an engine with --engine. Or run swarm-drill as root on Debian or Ubuntu, so that it can start an engine of its own.',
    },
  );
}

/** Returns the names of running containers that no drill has made, and of stopped ones of a project: a backup job may have stopped it. */
async function listOfOthers(address: string): Promise<string[]> {
  await using endpoint = await openEndpoint(address);
  const containers = await connect(endpoint.host).containers.list({ all: true });
  return containers
    .filter(({ Labels }) => !(RUN_LABEL in Labels || TOOL_LABEL in Labels))
    .filter(
      ({ State, Labels }) =>
        !['exited', 'created', 'dead'].includes(State) || 'com.docker.compose.project' in Labels,
    )
    .map(({ Names: [name = ''] }) => name.replace(/^\//, ''));
}

const describeOthers = ([first, ...more]: readonly string[]): string =>
  `the container "${first}"${more.length > 0 ? ` and ${more.length} more` : ''}`;
