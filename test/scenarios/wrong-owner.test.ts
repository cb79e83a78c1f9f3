// Restores whose files root can read and write, and the service can't.
import { expect, test } from 'vitest';
import drill from '../../drills/wrong-owner.drill.ts';
import { helperTar } from '../support/naive-methods.ts';
import type { Notes } from '../../fixtures/notes/notes.ts';
import { failedChecks, findingsOf, naive } from '../support/scenario.ts';

test('restores everything in a directory, and not the directory', async () => {
  const report = await naive(drill, {
    backup: async ({ vault, seeded }) => ({
      files: await vault.keep(helperTar, await (seeded as unknown as { pad: Notes }).pad.volume()),
    }),
  });
  expect(failedChecks(report)).toEqual(['mounted volumes match']);
  const subject = 'notes_pad.1: /srv/notes';
  expect(findingsOf(report, 'mounted volumes match')).toMatchObject([
    { code: 'mounted-volume-owner-changed', subject, params: { before: '1000:1000', now: '0:0' } },
    { code: 'mounted-volume-root-unwritable', subject },
  ]);
  expect(report.verdict).toBe('not-recovered');
});
