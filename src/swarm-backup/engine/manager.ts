// The machine that a manager's engine runs on, as backup and restore need it: this host (host.ts), a container that acts as a
// manager (container.ts), or a node of a drill's site (site-node.ts).
import type { Duplex, Readable } from 'node:stream';
import { unreachableReason } from '../../lab/engine/connect.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { type Seconds, seconds } from '../../support/clock.ts';
import { waitUntil } from '../../support/poll.ts';
import { withSignal } from '../../support/trace.ts';
import type { SwarmFile } from '../file/entries.ts';
import type { HostPath } from './host-path.ts';
import { scaled } from '../../support/timeout-scale.ts';

/** What a backup sees of a manager: nothing here stops its engine or writes to its disk. */
export interface RunningManager {
  /** For messages, e.g. `this host`. */
  readonly name: string;
  /** With `ANSWER_LIMIT`: an engine may accept a connection and never answer. Calls fail while the engine is stopped. */
  readonly engine: Engine;
  readonly root: ReadableRoot;
  /** How long the engine may take to stop, to start, to be a manager again, and to run what it ran. */
  readonly limit: Seconds;
  /** The command that starts this engine, for hints. */
  readonly startCommand: string;
  /** IP addresses of the machine. */
  addresses(): Promise<string[]>;
}

export interface Manager extends RunningManager {
  readonly root: DataRoot;
  /** Undefined where its addresses are not its own to change, as in a container. */
  readonly network?: HostNetwork;
  /** Reads a path of the machine while its engine runs. */
  readPath(path: string): Promise<HostPath>;
  /** Connects from this machine to a port of another one. @throws when nothing accepts the connection */
  dial(address: string, port: number): Promise<Duplex>;
  /** Shuts the engine down, and returns when nothing of it runs. Harmless when it is stopped. */
  stop(): Promise<void>;
  /** Starts the engine, and returns when it answers. Harmless when it runs. */
  start(): Promise<void>;
}

export interface HostNetwork {
  /** Returns how the machine gets this address, as the end of a sentence with the commands. */
  adviseToTake(address: string): Promise<string>;
  /** Returns another machine that has an address of this one; undefined if none answers, or that can't be asked. */
  findTwin(address: string): Promise<Twin | undefined>;
}

export interface Twin {
  /** The address of its network card. */
  readonly hardware: string;
  /** The command with which this machine gives the address up. */
  readonly release: string;
}

/** The engine's data root. Names are paths in it, e.g. `swarm`. */
export interface ReadableRoot {
  /** On the manager's machine, e.g. `/var/lib/docker`. */
  readonly path: string;
  /** The same directory as a path of the machine that this program runs on; undefined when it has none. */
  readonly localPath: string | undefined;
  /** Whether `path`, on the manager's machine, is this directory. */
  isAt(path: string): Promise<boolean>;
  has(name: string): Promise<boolean>;
  /** Reads a small text file; undefined when there is none. */
  read(name: string): Promise<string | undefined>;
  /** Names of the entries of a directory; none when there is no such directory. */
  list(name: string): Promise<string[]>;
  /** Reads a file, or the files of a directory, in the order of their names. @throws DrillError `odd-entry` */
  readFiles(name: string): Promise<SwarmFile[]>;
}

export interface DataRoot extends ReadableRoot {
  /** Writes a small file atomically, readable to root only. */
  write(name: string, text: string): Promise<void>;
  /** Unpacks a tar with entries `name/…`. @throws when there is a `name` already */
  unpack(name: string, tar: Readable): Promise<void>;
  /** Creates an empty directory, accessible to root only. */
  makeDirectory(name: string): Promise<void>;
  /** Of a mount point or a link, on either side, the contents are moved. */
  move(from: string, to: string): Promise<void>;
  /** Removes a file, or a directory with its contents; harmless when there is none. A mount point or a link stays, empty. */
  remove(name: string): Promise<void>;
}

/** What an operator types on a machine with systemd, for a report's runbook. The socket unit would start the engine again. */
export const STOP_ENGINE = 'systemctl stop docker.socket docker';
export const START_ENGINE = 'systemctl start docker';

/** How long an engine may take to answer: it waits up to 20 s for its swarm before it reports that there is no answer. */
export const ANSWER_LIMIT: Seconds = seconds(30);

/** The usual `Manager.limit`. */
export const ENGINE_LIMIT: Seconds = seconds(120);

export const waitUntilAnswering = (manager: Pick<Manager, 'engine' | 'name' | 'limit'>): Promise<void> =>
  waitUntil(
    `the engine of ${manager.name}`,
    async () => {
      const reason = await unreachableReason(manager.engine);
      return reason === undefined ? { done: undefined } : { notYet: reason };
    },
    { limit: manager.limit },
  );

/** Seconds; Node.js takes a longer time for none. */
const LONGEST_TIMER = Math.floor((2 ** 31 - 1) / 1000);

/** How long it may take to undo something on a manager, also when the operator has interrupted the command. */
export const undoLimit = ({ limit }: Pick<Manager, 'limit'>): Seconds =>
  seconds(Math.min(Math.ceil(5 * limit), LONGEST_TIMER));

/** Runs `body` to its end even when the operator has interrupted the command, within its own time limit. */
export const runShielded = <T>(manager: Pick<Manager, 'limit'>, body: () => Promise<T>): Promise<T> =>
  withSignal(AbortSignal.timeout(scaled(undoLimit(manager)) * 1000), body);
