// A server that swarm-drill has recovered goes on with the archive that it was recovered from.
import { expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { ArchivingServers } from './archiving-servers.ts';

test('lets an old base backup reach the commits after a restore', needs('Postgres', 'root'), async () => {
  await using servers = await ArchivingServers.open();
  const before = await servers.archived();
  await servers.replay('restored');
  expect(await servers.archived()).toEqual(before);

  await servers.whileRunning('restored', () => servers.addOrders(100));
  expect(await servers.archived()).toContain('00000002.history');
  expect(await servers.restoreOrders()).toBe(110);
});
