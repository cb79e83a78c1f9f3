// The file that `swarm bundle` writes backs up and restores a swarm on a node, alone in its directory, also with Node.js 20.9.0.
import { afterAll, beforeAll, expect, test, type TestContext } from 'vitest';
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
import { folderOfNode } from '../../support/conda-forge.ts';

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
const bundled = (node: string): Program => ({
  node,
  file: bundle.file,
  cwd: bundle.directory,
});

/** The first version that is promised to work. */
const withOldest = async (context: TestContext): Promise<Program> =>
  bundled(`${await folderOfNode(context, '20.9')}/node`);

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

test('what the oldest Node.js backed up, Node.js 24 restores, after it has undone a restore that was killed', async (context) => {
  const oldest = await withOldest(context);
  const made = await outcomeOf(program(backup('oldest.age'), oldest));
  expect(made, made.stderr).toMatchObject({ exitCode: 0, json: { command: 'backup', ok: true } });
  expect(made.stderr).not.toContain('Warning');
  await startService(stage.swarm, stage.swarm.node('manager-1'), 'later');
  await killedAfter('put the copy in its place', restore('oldest.age'), oldest);
  const restored = await outcomeOf(
    program(restore('oldest.age'), bundled(`${await folderOfNode(context, '24')}/node`)),
  );
  expect(restored.json).toMatchObject({ recovered: 'restore' });
  await expectTheBackup(restored);
});

test('what the program of the clone backed up, the oldest Node.js restores', async (context) => {
  const oldest = await withOldest(context);
  const node = stage.swarm.node('manager-1');
  expect(await stage.backup(node.volume, 'clone.age')).toMatchObject({ exitCode: 0 });
  await startService(stage.swarm, node, 'later');
  await expectTheBackup(await outcomeOf(program(restore('clone.age'), oldest)));
});
