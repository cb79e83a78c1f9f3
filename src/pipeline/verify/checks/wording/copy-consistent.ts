// The words of the check that a database's files were not copied while its server ran.
import type { Check } from '../../../../model/check.ts';
import { defineFindings } from '../../../../model/finding.ts';

export const found = defineFindings({
  'stored-copy-of-running-server': ({ subject, server }: { subject: string; server: string }) => ({
    text: `${subject}: the backup is a copy of the files of a ${server} server that was not shut down, so unless it is an atomic snapshot, a restore works only by luck`,
    advice:
      "Make the job use the database's own backup tool, or shut the server down while it copies the files. If it copies an atomic snapshot, as from ZFS or LVM, accept that",
  }),
});

export const aboutCopy = (target: string): Pick<Check, 'name' | 'doesNotProve'> => ({
  name: `${target}: the files are not those of a running server`,
  doesNotProve: 'that the server stayed down for the whole copy, or that an accepted snapshot is atomic',
});

export const describeCopy = ({ isAccepted }: { readonly isAccepted: boolean }): string =>
  isAccepted ? 'the copy is accepted as a snapshot' : 'no data directory in the backup was in use';
