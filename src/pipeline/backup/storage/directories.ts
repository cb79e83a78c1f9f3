// Runs shell scripts in the directories that hold a store, on a server or on the nodes.
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { runSidecar, type SidecarResult } from '../../../lab/containers/sidecar.ts';
import { type ContainerProcess, sendInput } from '../../../lab/engine/start-process.ts';
import { startTool } from '../../../lab/tool-container.ts';
import { labFailure } from '../../../support/errors.ts';
import { commandReason } from '../../../support/program/command-reason.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ServerDirectory } from '../../restore/runbook/servers/server.ts';
import type { NodeLocation } from './locations.ts';

interface Streams {
  readonly input?: Buffer | undefined;
  /** Consumes the script's standard output. */
  readonly read?: (output: Readable) => Promise<unknown>;
}

/** Runs a script as root in the directory, which it creates. @throws DrillError `storage-failed` */
export type InDirectory = (script: string, streams?: Streams) => Promise<void>;

/** The job may run as any user. */
const commandIn = (path: string, script: string): string[] => [
  'sh',
  '-ec',
  `umask 0; mkdir -p "$0"; cd "$0"; ${script}`,
  path,
];

export const onServer =
  ({ server: { engine, container }, path }: ServerDirectory): InDirectory =>
  async (script, { input, read } = {}) => {
    const running = await engine.containers.startProcess(container, commandIn(path, script));
    await Promise.all([finish(running, read), sendInput(running, input)]);
  };

/** For a script that needs the tools image, which the server of the buckets is not. */
export const besideServer =
  (swarm: Swarm, { server: { engine, container }, path }: ServerDirectory): InDirectory =>
  async (script, { input = '', read } = {}) => {
    const tool = {
      image: swarm.imageOf('tools'),
      argv: commandIn(path, script),
      volumes: { [container]: '/vault' },
      input,
    };
    await finish(await startTool(engine, tool, { Labels: swarm.site.labels }), read);
  };

/** For a script that reaches the files of a node and its containers through `/proc`. */
export const inHelper =
  (node: Node): InDirectory =>
  async (script, { input = '', read } = {}) =>
    finish(await node.startHelper({ argv: commandIn('/', script), input, shares: 'processes' }), read);

async function finish(running: ContainerProcess, read: Streams['read'] = text): Promise<void> {
  try {
    const output = await read(running.io);
    requireSuccess({ output, exitCode: await running.exitCode(), stderr: running.stderr() });
  } finally {
    running.io.destroy();
  }
}

export const onNode =
  (swarm: Swarm, node: Node, location: NodeLocation): InDirectory =>
  async (script, { input = '', read } = {}) => {
    const [source, path] =
      location.kind === 'volume' ? [location.volume, location.path] : [location.path, ''];
    const argv = commandIn(`/storage${path}`, script);
    requireSuccess(
      await runSidecar(
        node,
        { image: swarm.imageOf('tools'), user: '0:0', argv, input, volumes: { [source]: '/storage' } },
        read,
      ),
    );
  };

export function requireSuccess<T>({ output, exitCode, stderr }: SidecarResult<T>): T {
  if (exitCode === 0) return output;
  throw labFailure(commandReason("the lab's backup storage", exitCode, stderr), {
    code: 'storage-failed',
    output: stderr,
  });
}
