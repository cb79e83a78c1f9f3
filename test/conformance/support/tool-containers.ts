// Runs the programs of tool containers on this machine: each gets a root directory of its own, with this machine's programs and its volumes.
import { spawn } from 'node:child_process';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readlinkSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { ContainerSpec } from '../../../src/lab/engine/api.ts';
import { type ContainerProcess, type ExecOptions, sendInput } from '../../../src/lab/engine/start-process.ts';
import type { Engine } from '../../../src/lab/engine/engine.ts';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import { startTool, type ToolOptions } from '../../../src/lab/tool-container.ts';
import { asContainerProcess } from '../../support/container-process.ts';

const SYSTEM = ['/usr', '/etc', '/bin', '/sbin', '/lib', '/lib64'].filter((path) => existsSync(path));
const DEVICES = ['/dev/null', '/dev/urandom'];
const ENTER = 'mount --all --fstab "$0/fstab" && exec chroot --userspec="$USERSPEC" "$0" "$@"';

/**
 * Returns the calls of an engine that tool containers need.
 * @param directory gets their root directories. The mounts in them exist only in the namespace of each program.
 * @param pathOf returns where a volume is
 */
export function toolContainers(directory: string, pathOf: (volume: string) => string) {
  const specs = new Map<string, ContainerSpec>();
  return {
    async create(spec: ContainerSpec): Promise<string> {
      const root = mkdtempSync(join(directory, 'container-'));
      const volumes = (spec.HostConfig?.Binds ?? []).map((bind) => {
        const [source = '', target = '', mode = 'rw'] = bind.split(':');
        return mountPoint(root, source.startsWith('/') ? source : pathOf(source), target, mode);
      });
      writeFileSync(join(root, 'fstab'), [...prepareSystem(root), ...volumes, ''].join('\n'));
      specs.set(root, spec);
      return root;
    },
    async startAttached(root: string, input?: ExecOptions['input']): Promise<ContainerProcess> {
      const { Entrypoint = [], Env = [], User = '0:0' } = specs.get(root) as ContainerSpec;
      const given = Object.fromEntries(Env.map((one) => one.split(/=(.*)/s).slice(0, 2) as [string, string]));
      const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', USERSPEC: User, ...given };
      const argv = ['--mount', '--propagation=private', 'sh', '-c', ENTER, root, Entrypoint].flat();
      const running = asContainerProcess(spawn('unshare', argv, { env }));
      await sendInput(running, input);
      return running;
    },
    remove: async (root: string): Promise<void> => void specs.delete(root),
  };
}

/** Returns a node that can only start tools. Each volume is a directory. */
export function nodeWithVolumesIn(directory: string): Node {
  const engine = {
    containers: toolContainers(directory, (volume) => join(directory, volume)),
  } as unknown as Engine;
  return {
    name: 'local',
    startTool: (options: ToolOptions) => startTool(engine, { image: 'tools', ...options }),
  } as Node;
}

/** Returns lines of an fstab. */
function prepareSystem(root: string): string[] {
  const links = SYSTEM.filter((path) => lstatSync(path).isSymbolicLink());
  for (const link of links) symlinkSync(readlinkSync(link), join(root, link));
  for (const path of ['tmp', 'proc', 'dev/shm']) mkdirSync(join(root, path), { recursive: true });
  return [
    ...SYSTEM.filter((path) => !links.includes(path)).map((path) => mountPoint(root, path, path, 'ro')),
    ...DEVICES.map((path) => mountPoint(root, path, path, 'rw')),
    `proc ${root}/proc proc defaults`,
  ];
}

/** Creates it, and returns its line of an fstab. */
function mountPoint(root: string, source: string, target: string, mode: string): string {
  const path = join(root, target);
  const isDirectory = statSync(source).isDirectory();
  mkdirSync(isDirectory ? path : dirname(path), { recursive: true });
  if (!isDirectory) writeFileSync(path, '');
  return `${source} ${path} none bind,${mode}`;
}
