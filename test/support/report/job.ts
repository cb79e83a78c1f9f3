// A sample journal of a backup job drill whose job printed an error and exited with code 0.
import type { JournalEvent } from '../../../src/drill/events.ts';
import type { CheckResult } from '../../../src/model/check.ts';
import { recoveredSample } from './samples.ts';

export const JOB_ERROR = 'pg_dump: error: FATAL:  password authentication failed for user "stats"';

/** @param changes to its first checks, in their order */
export function jobSample(...changes: readonly Partial<CheckResult>[]): JournalEvent[] {
  const open = [...changes];
  return recoveredSample().flatMap((event): JournalEvent | JournalEvent[] => {
    if (event.event === 'check') return { ...event, check: { ...event.check, ...open.shift() } };
    if (event.event !== 'plan') return event;
    const output = `${JOB_ERROR}\nThe backup is stored.`;
    const of = 'the backup job in the service "backup"';
    return [
      { ...event, job: true },
      { t: event.t, event: 'job-output', of, node: 'manager-1', output, errors: [JOB_ERROR] },
    ];
  });
}

export const LOST_ROWS: Partial<CheckResult> = {
  kind: 'baseline-rows',
  subject: 'db',
  result: 'fail',
  mismatched: 5,
  detail: 'table orders: 3 rows are missing',
  differences: ['table orders: 3 rows are missing'],
  data: {
    name: 'db',
    unit: 'rows',
    restored: 50,
    expected: { count: 53, from: 'fixtures' },
    changed: 2,
    missing: 3,
    added: 0,
    notCompared: 1,
  },
};
