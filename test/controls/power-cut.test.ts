// The control of the check that commits survive a power cut, and its good case.
import { expect } from 'vitest';
import { changing, green, red, testVariants } from '../failures/support/variants.ts';
import { recordFault } from '../support/record-fault.ts';

const CHECK = 'db: commits survive the power cut';

await testVariants({
  durable: {
    fields: { disaster: 'power-cut' },
    expected: {
      '.power-cut': {
        verdict: 'recovered',
        more(report) {
          green().more?.(report);
          expect(report.checks).toContainEqual(expect.objectContaining({ name: CHECK, result: 'pass' }));
          expect(report.job?.disaster?.notTested).toBeUndefined();
        },
      },
    },
  },
  'without-fsync': {
    stack: changing({ db: { command: 'postgres -c fsync=off' } }),
    // The RPO of the file is that of the backup.
    fields: { disaster: 'power-cut', rpo: '24h' },
    expected: {
      '.power-cut': {
        ...red('commits-lost', { settings: [{ name: 'fsync', value: 'off' }] }),
        more: (report) => recordFault(report, CHECK, 'the server runs with fsync=off'),
      },
    },
  },
});
