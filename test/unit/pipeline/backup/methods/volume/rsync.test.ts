// Which snapshots rsync compares a volume with: the vault links unchanged files to the last snapshot of the same line.
import { expect, test } from 'vitest';
import { rsync } from '../../../../../../src/pipeline/backup/methods/volume/rsync.ts';
import { createInMemorySwarm, InMemoryArtifact } from '../../../../../support/in-memory-swarm.ts';

test('keeps volumes of the same name on two nodes apart', async () => {
  const lab = createInMemorySwarm({ rsync: () => ({}), ssh: () => ({}) }, { workers: 1 });
  const artifact = new InMemoryArtifact();
  const writer = { ...artifact.writer, account: () => artifact.reader({}).account('rsync') };
  const lineOf = async (node: string): Promise<string | undefined> => {
    const volume = { ...lab.volume('files'), node: lab.swarm.node(node) };
    const { snapshot } = await rsync().backup(volume, writer);
    return String(snapshot).split('/')[0];
  };
  for (const engine of lab.engines) engine.fill('files', { a: 'b' });
  const line = await lineOf('manager-1');
  expect(await lineOf('manager-1')).toBe(line);
  expect(await lineOf('worker-1')).not.toBe(line);
});
