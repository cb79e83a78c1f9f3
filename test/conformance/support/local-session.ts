// A stack from a real compose file, on a swarm of one node that is this machine. Its volumes are directories, and `db` is a local server.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Engine } from '../../../src/lab/engine/engine.ts';
import { SERVICE_LABEL } from '../../../src/lab/swarm/service/containers.ts';
import type { Swarm } from '../../../src/lab/swarm/swarm.ts';
import { startTool, type ToolOptions } from '../../../src/lab/tool-container.ts';
import { planNodes } from '../../../src/pipeline/deploy/nodes.ts';
import type { Session } from '../../../src/pipeline/deploy/session.ts';
import type { LocalDatabase } from '../../support/local-database.ts';
import { readFiles } from '../../unit/project/compose/files.ts';
import { toolContainers } from './tool-containers.ts';

export interface LocalStack {
  /** Has a directory for each volume, by its name. */
  readonly directory: string;
  /** The service `web` mounts each at `/<name>`. */
  readonly volumes: readonly string[];
  /** The variables of `web`. */
  readonly environment: Readonly<Record<string, string>>;
  readonly server: LocalDatabase | undefined;
}

interface Service {
  readonly image: string;
  readonly environment: readonly string[];
  readonly volumes: readonly string[];
}

const SERVERS = {
  postgres: { image: 'postgres:17', volumes: ['db:/var/lib/postgresql/data'] },
  mariadb: { image: 'mariadb:11', volumes: ['db:/var/lib/mysql'] },
};

/** Each call returns a new swarm, as a drill has after its disaster. */
export async function openSession({ directory, volumes, environment, server }: LocalStack): Promise<Session> {
  const ofServer = (await server?.service.swarm.taskContainer('shop_db'))?.node.engine.containers;
  const services: Record<string, Service> = {
    web: {
      image: 'web:1',
      environment: Object.entries(environment).map((one) => one.join('=')),
      volumes: volumes.map((name) => `${name}:/${name}`),
    },
  };
  if (server && ofServer)
    services['db'] = {
      ...SERVERS[server.kind],
      environment: (await ofServer.inspect('db')).Config.Env ?? [],
    };
  const named = Object.fromEntries([...volumes, ...(server ? ['db'] : [])].map((name) => [name, {}]));
  const stack = await readFiles({ 'shop.yml': JSON.stringify({ services, volumes: named }) });
  const nodes = planNodes(stack.services);
  const [nodeName = ''] = nodes.homes.values();
  const swarm = swarmOf(nodeName, engineOf(services, directory, ofServer));
  return { stacks: [stack], env: {}, leftOut: new Set(), nodes, swarm };
}

/** The id of a container is the name of its service. */
function engineOf(
  services: Readonly<Record<string, Service>>,
  directory: string,
  ofServer: Engine['containers'] | undefined,
): Engine {
  const pathOf = (volume: string): string => join(directory, volume.replace(/^shop_/, ''));
  const inspect = (Id: string) => {
    const { environment, volumes } = services[Id] as Service;
    const Labels = { [SERVICE_LABEL]: `shop_${Id}` };
    const Mounts = volumes.map((one) => {
      const [name = '', Destination] = one.split(':');
      return { Type: 'volume', Name: `shop_${name}`, Source: pathOf(name), Destination, RW: true };
    });
    return { Id, Labels, Mounts, State: { Running: true }, Config: { Env: environment, Labels } };
  };
  const none = { list: async () => [] };
  const engine = {
    withLimit: () => engine,
    secrets: none,
    configs: none,
    services: none,
    volumes: { inspect: async (Name: string) => ({ Name, Mountpoint: pathOf(Name) }) },
    containers: {
      ...ofServer,
      ...toolContainers(directory, pathOf),
      inspect: async (id: string) => inspect(id),
      list: async ({ filters: { volume, label } = {} }: { filters?: Record<string, string[]> } = {}) =>
        Object.keys(services)
          .map(inspect)
          .filter(({ Labels }) => label?.every((name) => name in Labels) ?? true)
          .filter(({ Mounts }) => !volume || Mounts.some(({ Name }) => volume.includes(Name))),
    },
  };
  return engine as unknown as Engine;
}

function swarmOf(name: string, engine: Engine): Swarm {
  const node = {
    name,
    engine,
    exec: async ([program = '', ...args]: readonly string[]) =>
      (await promisify(execFile)(program, args)).stdout,
    startTool: (options: ToolOptions) => startTool(engine, { image: 'tools', ...options }),
  };
  return {
    nodes: [node],
    node: () => node,
    manager: async () => node,
    imageOf: (image: string) => image,
    taskContainer: async (service: string) => ({ node, id: service.replace(/^shop_/, '') }),
  } as unknown as Swarm;
}
