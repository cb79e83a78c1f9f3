// The next nights of the drills that 0.5.0 ran: its histories, proofs and acceptances go on, also where they name a user's directory.
import { cp, readFile, rm } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import { isEnd } from '../../src/records/evidence/format/ledger.ts';
import { readLedger } from '../../src/records/history/ledger.ts';
import { POSTGRES_IMAGE } from '../applications/gitea/image.ts';
import { writeImageArchive } from '../support/image-archive.ts';
import { openReleasedProject, type ReleasedProject } from '../support/released.ts';
import { PYTHON } from './support/projects.ts';

async function openWithImages(): Promise<ReleasedProject> {
  const project = await openReleasedProject('1405a5f3');
  const images = [POSTGRES_IMAGE, { names: [PYTHON], base: toolsRecipe }];
  await writeImageArchive(images, project.path('images.tar'));
  return project;
}

test('recurring acceptances cover the next losses, and expectations keep their names', async () => {
  await using project = await openWithImages();
  const tonight = new Date().toISOString().slice(0, 19).replaceAll(':', '-');
  const [last, next] = [project.path('cloud/backup/2027-01-08'), project.path(`cloud/backup/${tonight}`)];
  await cp(last, next, { recursive: true, filter: (path) => !path.endsWith('export-3') });
  const { exitCode, stdout } = await project.run('run', 'shop', 'cloud', '--signing-key', 'night.pem');
  expect(exitCode, stdout).toBe(0);
  expect(stdout).toMatch(/data +21 files .* 31 files in the previous backup/);
  const { entries } = await readLedger(project.path('reports'));
  const [before, now] = entries
    .filter(isEnd)
    .slice(-2)
    .map(({ drills }) => drills.find(({ drill }) => drill === 'shop')?.expected ?? []);
  expect(before?.join()).toMatch(/…[\da-f]+~[\da-f]{6}/);
  expect(now).toEqual(expect.arrayContaining(before ?? []));
});

test('the acceptance of a user’s directory covers its loss, and no other', async () => {
  await using project = await openWithImages();
  await rm(project.path('cloud/backup/2027-01-08'), { recursive: true });
  const drill = async (reports: string) => {
    await cp(project.path('before-accept'), project.path(reports), { recursive: true });
    return project.run('run', 'cloud', '--reports', reports);
  };
  const accepted = await drill('accepted');
  expect(accepted.exitCode, accepted.stdout).toBe(0);
  expect(await readFile(project.path('accepted/contents/cloud.json'), 'utf8')).not.toContain('user@');

  await project.damage('drills/cloud.accepted.json', 'third.user', 'fourth.user');
  const other = await drill('other');
  expect(other.exitCode, other.stdout).toBe(1);
});
