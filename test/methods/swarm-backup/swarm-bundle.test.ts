// The file that `swarm bundle` writes backs up and restores a swarm on a node, alone in its directory.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Bundle, writeBundle } from '../../support/bundle.ts';
import {
  killedAfter,
  onNode,
  openStage,
  type Outcome,
  outcomeOf,
  type Program,
  program,
  seedService,
  seenInside,
  servicesOf,
  type Stage,
  startService,
} from '../../support/swarm-backup-stage.ts';

let bundle: Bundle;
let stage: Stage;
let value: string;
beforeAll(async () => {
  [bundle, stage] = await Promise.all([writeBundle(), openStage('swarm-bundle')]);
  value = await seedService(stage.swarm, stage.swarm.node('manager-1'));
});
afterAll(async () => {
  await stage[Symbol.asyncDispose]();
  await bundle[Symbol.asyncDispose]();
});

/** The file in its own directory, with nothing of the clone around it. */
const bundled = (): Program => ({
  node: process.execPath,
  file: bundle.file,
  cwd: bundle.directory,
});

const backup = (file: string): string[] => {
  const node = onNode(stage.site, stage.swarm.node('manager-1').volume);
  return ['backup', ...node, '--output', stage.path(file), ...stage.sealed];
};
const restore = (file: string): string[] => {
  const node = onNode(stage.site, stage.swarm.node('manager-1').volume);
  return ['restore', ...node, '--input', stage.path(file), ...stage.opened, '--yes'];
};

/** With the service of `beforeAll`, and without the later one. */
async function expectTheBackup(restored: Outcome): Promise<void> {
  expect(restored, restored.stderr).toMatchObject({ exitCode: 0, json: { command: 'restore', ok: true } });
  const node = stage.swarm.node('manager-1');
  expect(await servicesOf(node)).toEqual(['keeper']);
  expect(await seenInside(node)).toEqual([value, 'config of keeper']);
}

test('restores its own backup, after it has undone a restore that was killed', async () => {
  const made = await outcomeOf(program(backup('own.age'), bundled()));
  expect(made, made.stderr).toMatchObject({ exitCode: 0, json: { command: 'backup', ok: true } });
  expect(made.stderr).not.toContain('Warning');
  await startService(stage.swarm, stage.swarm.node('manager-1'), 'later');
  await killedAfter('put the copy in its place', restore('own.age'), bundled());
  const restored = await outcomeOf(program(restore('own.age'), bundled()));
  expect(restored.json).toMatchObject({ recovered: 'restore' });
  await expectTheBackup(restored);
});
