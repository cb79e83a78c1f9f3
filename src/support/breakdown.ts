// What breaks around the program, in the words of those who have to mend it: the engine, the disk, the connection. No backup is to blame for it.
import { causesOf, DrillError, labFailure, reasonOf, wordsOf } from './errors.ts';
import { fullDiskIn } from './program/machine-failure.ts';

export const engineStopped = (): DrillError =>
  labFailure('the Docker engine stopped, or can no longer be reached', {
    code: 'engine-stopped',
    hint: 'Start the Docker engine, and run the drill again. This error says nothing about the backup.',
  });

const MAKE_ROOM =
  'Free some disk space, and run the drill again. `swarm-drill validate` shows how much disk space a drill needs: its data, and 2 GB or more for images. `swarm-drill clean --all` removes the images and volumes of ' +
  'swarm-drill, and `swarm-drill clean --old-runs` removes old reports. This error says nothing about the backup.';

export const diskIsFull = (reason: string): DrillError =>
  labFailure(`the disk is full: ${reason}`, { code: 'disk-full', hint: MAKE_ROOM });

/** Codes of errors that say which disk is full, and what to do about it. */
const ABOUT_DISK = ['disk-full', 'machine-full', 'no-private-folder', 'vault-full', 'vault-unavailable'];

/** Returns any other error as it is, and one that has its own advice, too. Where the disk is full, only advice about the disk counts. */
export function explainBreakdown(error: unknown): unknown {
  const causes = causesOf(error).filter((cause) => cause instanceof Error);
  const known = causes.filter((cause) => cause instanceof DrillError);
  if (known.some(({ blame, code }) => blame === 'finding' || ABOUT_DISK.includes(code))) return error;
  const said = [wordsOf(error), ...causes.map((cause) => (cause as Partial<DrillError>).output ?? '')].join(
    '\n',
  );
  if (fullDiskIn(said) !== undefined) return diskIsFull(reasonOf(error));
  if (known.some(({ hint }) => hint !== undefined)) return error;
  const [first] = causes as (NodeJS.ErrnoException & { readonly address?: string })[];
  if (first?.syscall === 'connect' && /docker\.sock$/.test(first.address ?? '')) return engineStopped();
  if (!/^(?:EPIPE|ECONNRESET)$/.test(first?.code ?? '')) return error;
  return labFailure(`a connection was closed unexpectedly: ${reasonOf(error)}`, {
    code: 'connection-broke',
    hint: 'Check the log of the Docker engine, and the network if the engine is remote. Then try again. This error says nothing about the backup.',
  });
}
