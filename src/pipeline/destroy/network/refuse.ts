// Lets a server refuse new connections, over the network and on its sockets. Its files and settings stay as they are, so a copy of them
// is unaffected, and a restart ends the refusal.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ContainerInspection } from '../../../lab/engine/api.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { labFailure } from '../../../support/errors.ts';

const PROGRAM = readFileSync(join(import.meta.dirname, 'refuse.py'), 'utf8');

/** @returns a function that ends the refusal @throws DrillError `not-refusing` if the container listens nowhere */
export async function refuseConnections(
  node: Node,
  { Id, Name, State }: ContainerInspection,
): Promise<() => Promise<void>> {
  const turn = (how: 'on' | 'off'): Promise<string> =>
    node.execInHelper({
      argv: ['python3', '-I', '-c', PROGRAM, how, String(State.Pid)],
      shares: 'processes',
    });
  if (Number(await turn('on')) === 0)
    throw labFailure(`the lab found no port or socket of ${Name.slice(1)} to close`, {
      code: 'not-refusing',
    });
  return async () => {
    const now = await ignoreNotFound(node.engine.containers.inspect(Id));
    if (now?.State.Pid === State.Pid) await turn('off');
  };
}
