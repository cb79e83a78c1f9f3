// Says which archive can't be read, and why, in the words of the program that tried.
import { DrillError, finding, labFailure, reasonOf, usage } from '../../support/errors.ts';
import { isOfMachine } from '../../support/program/machine-failure.ts';
import { isOfCompression } from '../../support/program/decompress.ts';

/**
 * Returns a finding for what a program says about an archive, and `usage` for a missing program or key. Any other error says nothing about the
 * backup: a program that has no room or memory here is a failure of the lab, and what is not from a program stays as it is.
 * @param place where the archive is
 */
export function explainArchive(archive: string, place: string, error: unknown): unknown {
  const { code = '', blame, hint } = error as Partial<DrillError>;
  const isOfArchive = error instanceof DrillError || isOfCompression(code);
  if (!isOfArchive || code === 'store-failed' || blame === 'lab') return error;
  const reason = `${archive}: ${reasonOf(error).replace(/^sh: /, '')} (backup source: ${place})`;
  if (code === 'command-missing' || blame === 'usage')
    return usage(reason, hint ?? 'Install the missing program on this machine.');
  if (isOfMachine(reasonOf(error)))
    return labFailure(reason, {
      code: 'machine-full',
      cause: error,
      hint: 'This machine ran out of disk space, memory or file handles while it read the archive. Check the resource that the error names (for disk space, the temporary directory), and try again.',
    });
  return finding(reason, { code: 'archive-damaged', cause: error, hint });
}
