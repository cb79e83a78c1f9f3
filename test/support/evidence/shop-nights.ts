// Nights of a drill of a stored backup, as far as evidence sees them: its journal, and the list of earlier backups that it leaves.
import { contentsFile, rememberContents } from '../../../src/pipeline/verify/trends/remembered.ts';
import type { JournalEvent } from '../../../src/drill/events.ts';
import type { CheckResult } from '../../../src/model/check.ts';
import { storedSample } from '../report/stored.ts';

export const nightOf = (night: number, hour = 2): string =>
  new Date(Date.UTC(2026, 9, night, hour)).toISOString();

/** @param result of the comparison with earlier backups */
export function shopNight(result: CheckResult['result'] = 'pass'): JournalEvent[] {
  const events = storedSample();
  const last = events.findLastIndex(({ event }) => event === 'check');
  const { t, check } = events[last] as Extract<JournalEvent, { event: 'check' }>;
  const differences = result === 'fail' ? ['uploads: all pictures are gone'] : [];
  const compared = {
    ...check,
    kind: undefined,
    name: `uploads: nothing is missing compared with earlier backups`,
    doesNotProve: 'their contents',
    result,
    differences,
    required: result !== 'unproven',
    compared: Number(result !== 'unproven'),
    mismatched: differences.length,
  };
  return events.toSpliced(last + 1, 0, { t, event: 'check', check: compared });
}

/** Its drill could not start. */
export const unstartedNight = (): JournalEvent[] => storedSample().slice(0, 2);

/** Adds the backup of that night to the list, with its fields in the order of a drill. */
export const countBackup = (reports: string, night: number, files = 100 + night): Promise<void> =>
  rememberContents(contentsFile(reports, 'shop'), {
    uploads: [
      {
        amounts: { folders: { pictures: files } },
        flaws: {},
        takenAt: nightOf(night, 1),
        backup: `${night}`,
        release: '',
      },
    ],
  });
