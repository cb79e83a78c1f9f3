// Runs a script of the project in a service that does not mount it.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { completedOutput, retryUnstarted } from '../../lab/engine/process.ts';
import { usage } from '../../support/errors.ts';
import { systemReason } from '../../support/system-error.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import type { Session } from '../deploy/session.ts';
import { interpreterOf } from '../scripts/interpreter.ts';

/**
 * Saves its input as the file `$0`, and runs its arguments. As a file, the script can't be swallowed by a
 * program that reads standard input. Every user can write to /dev/shm, also with `read_only`, and no
 * backup has it.
 */
const SAVE_AND_RUN = 'cat >"$0" || exit; "$@"; code=$?; rm -f "$0"; exit $code';

/** @param where in the drill file @throws DrillError `usage` if the file can't be read or started */
export function planScript(
  file: string,
  args: readonly string[],
  service: ServiceFacts,
  where: string,
): (session: Session) => Promise<unknown> {
  const name = basename(file);
  const input = readScript(file, where);
  const path = `/dev/shm/${name}`;
  // Many images have no bash.
  const argv = ['sh', '-c', SAVE_AND_RUN, path, ...interpreterOf(name, String(input), 'sh'), path, ...args];
  return async ({ swarm }) => {
    const { node, id } = await swarm.taskContainer(service.fullName);
    return await retryUnstarted(async () => {
      const running = await node.engine.containers.startProcess(id, argv);
      return await completedOutput(running, { argv: [name], where: service.name, input });
    });
  };
}

function readScript(file: string, where: string): Buffer {
  let script: Buffer;
  try {
    script = readFileSync(file);
  } catch (error) {
    throw usage(`${where}: ${basename(file)}: ${systemReason(error)}`, 'Set `run` to the path of a script.');
  }
  if (/^#![^\n]*\r\n/.test(String(script)))
    throw usage(
      `${where}: ${basename(file)} has Windows line endings, so its first line names no program`,
      'Save the file with LF line endings.',
    );
  return script;
}
