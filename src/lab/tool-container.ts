// Runs programs in throwaway containers.
import { Readable } from 'node:stream';
import { pack } from 'tar-stream';
import { seconds } from '../support/clock.ts';
import { currentSignal } from '../support/trace.ts';
import { asSettings } from '../support/program/typed-command.ts';
import type { ContainerSpec } from './engine/api.ts';
import type { Engine } from './engine/engine.ts';
import type { ContainerProcess, ExecOptions } from './engine/start-process.ts';
import { TOOL_LABEL } from './labels.ts';
import { isInBackground } from '../support/program/background.ts';

export interface ToolOptions {
  readonly argv: readonly string[];
  /** Volume or path on the node to path in the container, with `:ro` for read-only. Default none. */
  readonly volumes?: Readonly<Record<string, string>>;
  /** Visible to everyone with access to the engine; secrets go into `files`. */
  readonly env?: Readonly<Record<string, string>>;
  /** Text by path in the container, without the leading slash. Only root can read it. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** `host`: the node's network, from which the vault can be reached. `container:<id>`: that of a task. Default `none`. */
  readonly network?: 'none' | 'host' | `container:${string}`;
  readonly input?: ExecOptions['input'];
}

export type ToolSpec = Omit<ToolOptions, 'input'> & {
  readonly image: string;
};

/** What a container needs to have a certain volume or directory at /volume. */
export interface VolumeAccess {
  readonly engine: Engine;
  readonly settings: Partial<ContainerSpec>;
  /** Comes before its command. */
  readonly wrapper: readonly string[];
}

/** Of the usual 1024. */
const LOW_SHARES = 128;

/** Creates a container for a program that runs as root. The caller starts and removes it. @param settings override the usual ones @returns its id */
export async function createTool(
  engine: Engine,
  { image, argv, volumes = {}, env = {}, files, network = 'none' }: ToolSpec,
  { HostConfig, ...settings }: Partial<ContainerSpec> = {},
): Promise<string> {
  const id = await engine.containers.create({
    Image: image,
    Entrypoint: argv,
    Cmd: [],
    User: '0:0',
    Labels: { [TOOL_LABEL]: '' },
    OpenStdin: true,
    StdinOnce: true,
    Env: asSettings(env),
    // Even for the network `none`, the engine sets up a sandbox with /etc/hosts, and starts its own program once more for that.
    NetworkDisabled: (HostConfig?.NetworkMode ?? network) === 'none',
    ...settings,
    HostConfig: {
      NetworkMode: network,
      // The caller reads the output. Logging it would write whole volumes to disk again, and double the time.
      LogConfig: { Type: 'none', Config: {} },
      Binds: Object.entries(volumes).map(([name, path]) => `${name}:${path}`),
      ...(isInBackground() && { CpuShares: LOW_SHARES }),
      ...HostConfig,
    },
  });
  if (files)
    await uploadFiles(engine, id, files, 0o600).catch(async (error: unknown) => {
      await removeTool(engine, id);
      throw error;
    });
  return id;
}

/** Best effort: it must not hide the result, and the nodes of a drill are removed anyway. */
export const removeTool = ({ containers }: Engine, id: string): Promise<void> =>
  containers.remove(id).catch(() => undefined);

/** Starts a program in a container that removes itself. Aborting the current work interrupts it. */
export async function startTool(
  engine: Engine,
  { input, ...tool }: ToolSpec & Pick<ToolOptions, 'input'>,
  settings: Partial<ContainerSpec> = {},
): Promise<ContainerProcess> {
  const HostConfig = { ...settings.HostConfig, AutoRemove: true };
  const id = await createTool(engine, tool, { ...settings, HostConfig });
  try {
    const running = await engine.containers.startAttached(id, input);
    stopOnAbort(engine, id, running);
    return running;
  } catch (error) {
    // A container that never started does not remove itself.
    await removeTool(engine, id);
    throw error;
  }
}

const GRACE = seconds(10);

/** Stops the program when the current work is aborted: by default, as Ctrl-C would. */
export function stopOnAbort(
  { containers }: Engine,
  id: string,
  running: ContainerProcess,
  how: Parameters<Engine['containers']['stop']>[1] = { grace: GRACE, signal: 'SIGINT' },
): void {
  const signal = currentSignal();
  const stop = (): void => void containers.stop(id, how).catch(() => undefined);
  if (signal.aborted) stop();
  signal.addEventListener('abort', stop, { once: true });
  const forget = (): void => signal.removeEventListener('abort', stop);
  running.exitCode().then(forget, forget);
}

/** Writes files into a container, running or not, owned by root. @param files text by path, without the leading slash */
export async function uploadFiles(
  engine: Engine,
  container: string,
  files: Readonly<Record<string, string>>,
  mode: number,
): Promise<void> {
  const tar = pack();
  for (const [name, text] of Object.entries(files)) tar.entry({ name, mode }, text);
  tar.finalize();
  await engine.containers.writeArchive(container, '/', Readable.from(tar));
}
