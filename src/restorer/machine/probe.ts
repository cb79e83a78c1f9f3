// A container through which `restore --check-only` sees the processes and files of a machine. Unlike the helper of a restore, it writes nothing.
import { posix } from 'node:path';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { execInContainer } from '../../lab/engine/process.ts';
import { removeTool } from '../../lab/tool-container.ts';
import type { Entry } from '../../project/sidecars/container.ts';
import { LARGEST_SCRIPT } from '../plan/sidecars.ts';
import { HOST } from './helper.ts';
import { startHostContainer } from './host-container.ts';
import type { Machine } from './machine.ts';
import type { MachineContainer } from './real-swarm.ts';

/** The container ends with the connection to this process. @param image that of the tools */
export async function startProbe(
  machine: Machine,
  image: string,
): Promise<MachineContainer & AsyncDisposable> {
  const { engine } = machine;
  const id = await startHostContainer(engine, { image, argv: ['cat'], volumes: { '/': `${HOST}:ro` } });
  return { machine, id, [Symbol.asyncDispose]: () => removeTool(engine, id) };
}

/** Prints `d` and the names in a directory, or `f` and the text of a small file. */
const READ = `if [ -d "$0" ]; then printf d; ls -A "$0"
elif [ -f "$0" ] && [ "$(stat -L --format=%s "$0")" -le ${LARGEST_SCRIPT} ] && grep -qI . "$0"; then printf f; cat "$0"; fi`;

/** Returns what the first machine that has the path has there. @param path of the host, or `<full name of a volume>/<path>` */
export async function readOnMachines(probes: readonly MachineContainer[], path: string): Promise<Entry> {
  const [volume = '', ...below] = path.split('/');
  for (const { machine, id } of probes) {
    const { engine } = machine;
    const root = volume === '' ? '/' : (await ignoreNotFound(engine.volumes.inspect(volume)))?.Mountpoint;
    if (root === undefined) continue;
    const printed = await execInContainer(engine, id, ['sh', '-c', READ, posix.join(HOST, root, ...below)]);
    if (printed.startsWith('f')) return printed.slice(1);
    if (printed.startsWith('d')) return printed.slice(1).split('\n').filter(Boolean);
  }
  return undefined;
}
