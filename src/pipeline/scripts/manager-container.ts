// The container in which a runbook or backup script runs as root: it has the manager's network, host name, directories and Docker.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { managerWith } from '../../lab/image/recipes.ts';
import { TOOL_LABEL } from '../../lab/labels.ts';
import { createTool, removeTool, uploadFiles } from '../../lab/tool-container.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import { HARMLESS_DEVICE, INSTEAD_OF_PRIVILEGED, NOT_PRIVILEGED } from '../deploy/devices.ts';
import type { Reach } from '../deploy/reach.ts';
import type { Session } from '../deploy/session.ts';
import { isWithin } from '../../project/mounts/project.ts';

export interface ManagerContainer {
  /** Starts the script, with or without a terminal. */
  readonly program: 'terminal.py' | 'unattended.py';
  /** What that program needs to know of the script. */
  readonly settings: object;
  readonly packages: readonly string[] | undefined;
  /** Paths of the node that the script sees besides the usual ones. */
  readonly paths: readonly string[];
  readonly reach: Reach;
  readonly directory: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** What the script writes there has to be at the same path for the node's engine: `docker run -v /opt/shop:/data`. */
export const SHARED = [
  ...['/backup', '/backups', '/data', '/home', '/media', '/mnt', '/opt', '/root', '/srv', '/tmp'],
  ...['/var/backups', '/var/lib/docker', '/var/tmp'],
];

const TRUSTED = 'etc/ssl/certs/ca-certificates.crt';
export const OWN = '/run/drill';
const FILES = ['engine.py', 'programs.py', 'trace.sh'];
const readOwn = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');

/** Creates the container, and removes it afterwards. @param use starts it */
export async function withManagerContainer<T>(
  { swarm, leftOut, allowed = [] }: Session,
  { program, settings: ofScript, packages, paths, reach, directory, env }: ManagerContainer,
  use: (node: Node, id: string) => Promise<T>,
): Promise<T> {
  const [node] = swarm.nodes as readonly [Node];
  const { engine } = node;
  const others = paths.filter((path) => !SHARED.some((shared) => isWithin(path, shared)));
  const settings = {
    ...swarm.kernel,
    nodes: swarm.nodes.map(({ name }) => name),
    leftOut: [...leftOut],
    devices: {
      allowed,
      harmless: HARMLESS_DEVICE.source,
      instead: INSTEAD_OF_PRIVILEGED,
      says: NOT_PRIVILEGED,
    },
    tool: TOOL_LABEL,
    reach,
    socket: `${OWN}/engine.sock`,
    ...ofScript,
  };
  const id = await createTool(
    engine,
    {
      image: swarm.imageOf(managerWith(packages).role),
      argv: ['python3', `${OWN}/${program}`],
      network: 'host',
      volumes: {
        ...Object.fromEntries([...SHARED, ...others].map((path) => [path, path])),
        '/run/docker.sock': `${OWN}/engine.sock`,
        ...Object.fromEntries(Object.entries(reach.files).map(([path, onNode]) => [onNode, `${path}:ro`])),
      },
      env: {
        HOME: '/root',
        USER: 'root',
        LOGNAME: 'root',
        SHELL: '/bin/bash',
        LANG: 'C.UTF-8',
        ...reach.env,
        // Without keys, aws would wait for a machine of AWS to give it some.
        AWS_EC2_METADATA_DISABLED: 'true',
        ...env,
        DRILL_SETTINGS: JSON.stringify(settings),
      },
    },
    {
      WorkingDir: directory,
      HostConfig: { ExtraHosts: Object.entries(reach.hosts).map((entry) => entry.join(':')) },
    },
  );
  try {
    const files = [...FILES, program].map((name) => [`${OWN}/${name}`.slice(1), readOwn(name)]);
    // For those who become another user, too.
    await uploadFiles(engine, id, Object.fromEntries(files), 0o755);
    // sudo drops the variables that name it.
    if (reach.certificate) await uploadFiles(engine, id, { [TRUSTED]: reach.certificate }, 0o644);
    return await use(node, id);
  } finally {
    await removeTool(engine, id);
  }
}
