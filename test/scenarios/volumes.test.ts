// Backups and recoveries of volumes that end with success and bring nothing back.
import { expect, test } from 'vitest';
import { operator, type Kept, type Swarm } from 'swarm-drill';
import anonymousVolume from '../../drills/anonymous-volume.drill.ts';
import volumeName from '../../drills/volume-name.drill.ts';
import { Notes, notes } from '../../fixtures/notes/notes.ts';
import { MISTYPED_PATH, NOTES_DIRECTORY } from '../../fixtures/notes/variants.ts';
import { dataInVolumes } from '../../src/pipeline/verify/baseline/checks.ts';
import type { Volume } from '../../src/lab/containers/volume.ts';
import { volumeArchive } from '../../src/pipeline/backup/methods/volume/volume-archive.ts';
import { expectFinding } from '../support/expected-finding.ts';
import { failedChecks, findingsOf, naive } from '../support/scenario.ts';

const LOST = ['sentinel from before the backup present', 'notes match'];
const running = (swarm: Swarm) => ({ swarm, pad: new Notes(swarm), app: new Notes(swarm) });

test('restores into a volume of the short name, next to the one that the service uses', async () => {
  const report = await naive(volumeName, {
    async restore({ site, kept }) {
      const swarm = (await kept['state']?.restoreInto(site)) as Swarm;
      const files = kept['files'] as Kept<Volume, void>;
      await notes.restoreInto(swarm, {
        files: { restoreInto: (volume) => files.restoreInto({ ...volume, name: 'notes' }) },
      });
      return running(swarm);
    },
  });
  expect(failedChecks(report)).toEqual(expect.arrayContaining([...LOST, 'inventory matches']));
  expectFinding(findingsOf(report, 'inventory matches'), {
    code: 'inventory-object-unexpected',
    subject: 'notes on manager-1',
    params: { kind: 'volumes' },
  });
});

test('scales a service up that had its data in a volume without a name', async () => {
  const report = await naive(anonymousVolume, {
    async restore({ survivors }) {
      const swarm = survivors as Swarm;
      await operator.scaleService(swarm, new Notes(swarm).service, 1);
      await swarm.converged();
      return running(swarm);
    },
  });
  expect(failedChecks(report)).toEqual(expect.arrayContaining([...LOST, 'data in named volumes']));
  expect(findingsOf(report, 'data in named volumes')).toMatchObject([
    {
      code: 'data-in-anonymous-volume',
      subject: 'notes_pad.1',
      params: { path: NOTES_DIRECTORY, entries: 1 },
    },
  ]);
});

test('mounts a volume at a mistyped path, and archives that', async () => {
  let found: unknown;
  const report = await naive(anonymousVolume, {
    async seed({ swarm, seed, size }) {
      const pad = await notes.deploy(swarm, { seed, size, changes: MISTYPED_PATH });
      return { app: pad, pad };
    },
    async backup({ swarm, vault }) {
      found = await dataInVolumes(swarm).observe();
      const volume = { swarm, node: swarm.node('manager-1'), name: notes.volumeName };
      return { files: await vault.keep(volumeArchive(), volume) };
    },
  });
  expect(found).toMatchObject({
    reasons: [
      {
        code: 'data-outside-volumes',
        subject: 'notes_pad.1',
        params: { paths: ['/srv/notes/notes.txt'], more: 0 },
      },
    ],
  });
  expect(report).toMatchObject({
    verdict: 'not-recovered',
    failure: { phase: 'backup', reason: expect.stringContaining('nothing to back up, it is empty') },
  });
});
