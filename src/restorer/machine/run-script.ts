// Runs a script as root in a throwaway container that sees only the volumes and folders that it is given.
import type { Readable } from 'node:stream';
import { text as readAll } from 'node:stream/consumers';
import type { VolumeSpec } from '../../lab/engine/api.ts';
import { createTool, removeTool, stopOnAbort } from '../../lab/tool-container.ts';
import { seconds } from '../../support/clock.ts';
import { labFailure, wordsOf } from '../../support/errors.ts';
import { commandReason } from '../../support/program/command-reason.ts';
import type { Machine } from './machine.ts';

export interface Script {
  /** For errors: `copy the volume shop_db`. */
  readonly purpose: string;
  /** For bash, which ends at the first error. */
  readonly text: string;
  readonly args?: readonly string[];
  /** By path in the container: a volume, a path that exists on the machine, or a share that is no volume there yet. */
  readonly reads?: Readonly<Record<string, string | VolumeSpec>>;
  /** The same for a volume or a folder, which the engine creates if it is missing. */
  readonly writes?: Readonly<Record<string, string>>;
  readonly network?: 'host';
  readonly input?: Readable;
}

/** @returns its standard output @throws DrillError `script-failed` */
export async function runScript(machine: Machine, script: Script): Promise<string> {
  const { engine, name } = machine;
  const id = await createFor(machine, script);
  try {
    const running = await engine.containers.startAttached(id, script.input);
    stopOnAbort(engine, id, running, { grace: seconds(0) });
    const [stdout, exitCode] = [await readAll(running.io), await running.exitCode()];
    if (exitCode === 0) return stdout;
    const output = `${stdout}\n${running.stderr()}`;
    throw labFailure(commandReason(`could not ${script.purpose}`, exitCode, output), {
      code: 'script-failed',
      node: name,
      output,
    });
  } finally {
    await removeTool(engine, id);
  }
}

/** Asks the engine, which resolves links as it does for a service. Nothing is created at the path. */
export async function hasPath(machine: Machine, path: string): Promise<boolean> {
  try {
    await removeTool(machine.engine, await createFor(machine, { text: '', reads: { '/place': path } }));
    return true;
  } catch (error) {
    if (wordsOf(error).includes('bind source path does not exist')) return false;
    throw error;
  }
}

/** @returns the id of a container that has not started */
export async function createFor(
  { engine, images }: Machine,
  { text, args = [], reads = {}, writes = {}, network }: Omit<Script, 'purpose'>,
): Promise<string> {
  const tool = {
    image: await images.shell(),
    argv: ['bash', '-euo', 'pipefail', '-c', text, 'bash', ...args],
    volumes: Object.fromEntries(Object.entries(writes).map(([target, source]) => [source, target])),
    network: network ?? 'none',
  } as const;
  // The engine refuses a volume without a name that is read-only.
  const Mounts = Object.entries(reads).map(([Target, source]) => ({
    ...mountOf(source),
    Target,
    ReadOnly: typeof source === 'string',
  }));
  return createTool(engine, tool, { HostConfig: { Mounts: Mounts as never } });
}

function mountOf(source: string | VolumeSpec): object {
  if (typeof source === 'string') return { Type: source.startsWith('/') ? 'bind' : 'volume', Source: source };
  return {
    Type: 'volume',
    VolumeOptions: { NoCopy: true, DriverConfig: { Name: 'local', Options: source.DriverOpts } },
  };
}
