// What `swarm backup` and `swarm restore` print.
import { expect, test } from 'vitest';
import { renderBackup, renderRestore } from '../../../src/terminal/swarm-outcome.ts';
import { finding } from '../../../src/support/errors.ts';
import type { RestoreResult } from '../../../src/swarm-backup/restore.ts';
import { sampleManifest } from '../../support/swarm-manifest.ts';

const RESTORED: RestoreResult = {
  manifest: sampleManifest,
  alreadyRestored: false,
  strategy: 'forced initialisation',
  hasNewUnlockKey: false,
  replaced: undefined,
  previous: undefined,
  seconds: 12,
  warnings: [],
  recovered: undefined,
  waiting: [
    {
      id: 's1',
      reason: 'service db does not run without its data (ledger)',
      first: 'restore the data, then start the service again',
      commands: ['docker service update --force db'],
      isFinal: true,
    },
  ],
  failure: undefined,
};

test('names what comes first for a service, with its commands', () => {
  const { lines, json, failure } = renderRestore(RESTORED);
  expect(lines.slice(-2)).toEqual([
    '  service db does not run without its data (ledger): restore the data, then start the service again',
    '    docker service update --force db',
  ]);
  expect(json).toMatchObject({
    waiting: [{ first: expect.any(String), commands: ['docker service update --force db'] }],
  });
  expect(failure).toBeUndefined();
});

test('prints the result also when a service is down', () => {
  const down = finding('the file is restored, but web is down', { code: 'not-back' });
  const { lines, failure } = renderRestore({ ...RESTORED, failure: down });
  expect(lines[0]).toContain('restored: cluster');
  expect(failure).toBe(down);
});

test('gives programs the warnings of a backup, and the result of a dry run', () => {
  const made = { file: 'a.age', bytes: 1, sha256: '', manifest: sampleManifest, warnings: ['a'] };
  const recovered = { what: 'restore', notes: ['b'] } as const;
  expect(renderBackup({ ...made, recovered })).toMatchObject({
    json: { warnings: ['b', 'a'], recovered: 'restore' },
  });
  const { lines, json } = renderBackup({ dryRun: true, unfinished: undefined });
  expect(lines).toEqual([expect.stringContaining('without stopping anything')]);
  expect(json).toEqual({ dryRun: true, unfinished: null });
});
