// Remembers which projects of a command with several are finished, so that the same command can go on after an interruption.
// Each such command has a directory beside the restore records, with a file for each project that stays empty until the project is finished.
import { posix } from 'node:path';
import { execInContainer } from '../../../lab/engine/process.ts';
import { utcNow } from '../../../support/clock.ts';
import { sha256 } from '../../../support/sha256.ts';
import { type Helper, HOST } from '../../../restorer/machine/helper.ts';
import type { Machine } from '../../../restorer/machine/machine.ts';
import { stateDirectory } from '../../../restorer/machine/record.ts';
import { hasPath, runScript } from '../../../restorer/machine/run-script.ts';

/** What makes two commands the same, in any order and with any other options. */
export interface Command {
  readonly subjects: readonly string[];
  readonly at: string | undefined;
}

export interface Finished {
  readonly result: 'restored' | 'unproven';
  /** UTC. */
  readonly at: string;
}

/** No project's name starts with a dot. */
const commandsOn = (machine: Machine): string => posix.join(stateDirectory(machine), '../.commands');

const directoryOf = (machine: Machine, { subjects, at }: Command): string =>
  posix.join(commandsOn(machine), sha256(JSON.stringify([subjects.toSorted(), at])).slice(0, 16));

/** Returns the finished projects of an interrupted command, by subject. Empty if the command is new, or has come to its end before. */
export async function readFinished(machine: Machine, command: Command): Promise<Map<string, Finished>> {
  const directory = directoryOf(machine, command);
  if (!(await hasPath(machine, directory))) return new Map();
  const printed = await runScript(machine, {
    purpose: 'read which projects are restored',
    text: 'cd /command; grep --recursive . || [ $? = 1 ]',
    reads: { '/command': directory },
  });
  return new Map(
    [...printed.matchAll(/^(.+?):(restored|unproven) (\S+)$/gm)].map(([, subject = '', result, at = '']) => [
      subject,
      { result: result as Finished['result'], at },
    ]),
  );
}

/** @param subjects the projects that this run of the command has to restore */
export async function markPending(
  machine: Machine,
  command: Command,
  subjects: readonly string[],
): Promise<void> {
  await runScript(machine, {
    purpose: 'record which projects are to be restored',
    text: 'cd /command; truncate --size=0 -- "$@"; sync . -- "$@"',
    args: subjects,
    writes: { '/command': directoryOf(machine, command) },
  });
}

const FINISH = `for file in "$1"/*/"$2"; do
  [ -e "$file" ] || continue
  echo "$3" >"$file"; sync "$file"
  [ -n "$(find "\${file%/*}" -empty)" ] || rm -r "\${file%/*}"
done`;

/** Counts for every interrupted command, because the owner may restore a project by itself. A command with no project left is forgotten. */
export async function markFinished({ machine, id }: Helper, result: Finished['result']): Promise<void> {
  const args = [HOST + commandsOn(machine), machine.subject, `${result} ${utcNow()}`];
  await execInContainer(machine.engine, id, ['sh', '-ec', FINISH, 'sh', ...args]);
}
