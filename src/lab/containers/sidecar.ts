// Throwaway containers that mount a volume and have no network: a program that runs to its end, or a server that nothing else can
// connect to, which proves the data in the volume before the service may start on it.
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { ContainerSpec } from '../engine/api.ts';
import { isNotFound } from '../engine/errors.ts';
import { execInContainer } from '../engine/process.ts';
import type { ContainerProcess } from '../engine/start-process.ts';
import { createTool, removeTool, type ToolOptions } from '../tool-container.ts';
import { minutes, seconds } from '../../support/clock.ts';
import { commandReason } from '../../support/program/command-reason.ts';
import { finding } from '../../support/errors.ts';
import type { Answer } from '../../support/poll.ts';
import type { Node } from '../swarm/node/node.ts';
import { readServerLog, waitForServer } from './task.ts';

interface SidecarSpec extends Pick<ToolOptions, 'argv' | 'volumes' | 'files' | 'input'> {
  readonly image: string;
  /** User and group, as numbers: `999:999`. */
  readonly user: string;
  /** Override the usual ones. */
  readonly settings?: Partial<ContainerSpec>;
}

export interface SidecarResult<T> {
  readonly output: T;
  readonly exitCode: number;
  readonly stderr: string;
}

const LOCALE = { LC_ALL: 'C', TZ: 'UTC' };

/** A server in the user's image may look up `localhost`, or its own name. */
const WITH_HOST_NAMES = { NetworkDisabled: false };

type Host = Pick<Node, 'name' | 'engine'>;

const create = ({ name, engine }: Host, { user, settings, ...tool }: SidecarSpec): Promise<string> =>
  createTool(
    engine,
    { ...tool, env: LOCALE },
    { ...WITH_HOST_NAMES, User: user, WorkingDir: '/tmp', ...settings },
  ).catch((cause: unknown) => {
    if (!isNotFound(cause)) throw cause;
    throw finding(`${name}: the image ${tool.image}, which the backup was made with, is missing`, {
      code: 'no-image',
      node: name,
      cause,
    });
  });

/** Runs a program to its end. The caller decides what its exit code means. @param read consumes its standard output. Default: returns it as text */
export async function runSidecar<T = string>(
  node: Host,
  spec: SidecarSpec,
  read?: (stdout: Readable) => Promise<T>,
): Promise<SidecarResult<T>> {
  const container = await create(node, spec);
  let running: ContainerProcess | undefined;
  try {
    running = await node.engine.containers.startAttached(container, spec.input);
    running.io.on('error', () => undefined); // `read` gets it too.
    const output = await ((read ?? text) as (stdout: Readable) => Promise<T>)(running.io);
    return { output, exitCode: await running.exitCode(), stderr: running.stderr() };
  } finally {
    // The engine would wait until what is left is read.
    running?.io.destroy();
    await removeTool(node.engine, container);
  }
}

/** Returns the output of a program that exited with 0. @throws DrillError with `code` and everything it printed otherwise */
export function outputOrThrow<T>(program: string, node: Node, code: string, result: SidecarResult<T>): T {
  if (result.exitCode === 0) return result.output;
  const printed = `${typeof result.output === 'string' ? result.output : ''}\n${result.stderr}`;
  throw finding(commandReason(program, result.exitCode, printed), { code, node: node.name, output: printed });
}

export interface SidecarServer {
  /** Runs a program in the server's container and returns its standard output. @throws DrillError `command-failed` */
  readonly run: (argv: readonly string[], input?: string) => Promise<string>;
  /** Waits; when the server ends first, throws a finding with the end of its log. */
  readonly until: <T>(what: string, ask: () => Promise<Answer<T>>) => Promise<T>;
}

interface SidecarServerOptions extends SidecarSpec {
  /** Signal for a clean shutdown, e.g. `SIGTERM`. */
  readonly signal: string;
  /** Of the findings about it. */
  readonly code: string;
}

/** How long a server may take to load its data … */
const LOAD_LIMIT = minutes(60);
/** … and to write it to disk. */
const STOP_LIMIT = seconds(120);

/** Starts a server, passes it to `use`, and shuts it down cleanly: an exit code other than 0 is a finding, too. */
export async function withSidecarServer<T>(
  node: Node,
  options: SidecarServerOptions,
  use: (server: SidecarServer) => Promise<T>,
): Promise<T> {
  const { code, signal } = options;
  const { containers } = node.engine;
  const id = await create(node, {
    ...options,
    settings: { HostConfig: { LogConfig: { Type: 'json-file', Config: {} } } },
  });
  const server: SidecarServer = {
    run: (argv, input = '') => execInContainer(node.engine, id, argv, { input, env: ['LC_ALL=C', 'TZ=UTC'] }),
    until: <A>(what: string, ask: () => Promise<Answer<A>>) =>
      waitForServer(
        { node, id },
        what,
        async () => {
          const { State } = await containers.inspect(id);
          return State.Running ? ask() : { giveUp: `the server exited with code ${State.ExitCode}` };
        },
        { limit: LOAD_LIMIT, code },
      ),
  };
  try {
    await containers.start(id);
    const used = await use(server);
    await containers.stop(id, { grace: STOP_LIMIT, signal });
    const { State } = await containers.inspect(id);
    if (State.ExitCode !== 0)
      throw finding(`the server exited with code ${State.ExitCode} when it was stopped`, {
        code,
        node: node.name,
        output: await readServerLog({ node, id }),
      });
    return used;
  } finally {
    await removeTool(node.engine, id);
  }
}
