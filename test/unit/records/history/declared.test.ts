// Whether the project still has a drill: next to a ledger from a branch there are no plans of runs that name its file.
import { expect, test } from 'vitest';
import { findDeclared } from '../../../../src/records/history/declared.ts';
import { reportsWith, writeBelow } from '../../../support/history/ledger.ts';

test.each([
  ['total-loss', true],
  ['total-loss.small', true],
  ['total', false],
  ['shop.v2', true],
  ['stored', true],
  ['elsewhere', true],
  ['gone', false],
  ['installed', false],
  ['reported', false],
])('%s: %s', async (drill, declared) => {
  await using project = await reportsWith([]);
  for (const file of [
    'drills/swarm/total-loss',
    'infra/backup/shop.v2',
    'node_modules/other/drills/installed',
    'reports/latest/reported',
  ])
    await writeBelow(project.path, `${file}.drill.ts`, '');
  for (const file of ['drills/stored.drill.yml', 'infra/elsewhere.drill.yaml'])
    await writeBelow(project.path, file, '');
  expect(findDeclared(project.path, { reports: `${project.path}/reports` })(drill)).toBe(declared);
});
