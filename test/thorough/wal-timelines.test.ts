// Which timeline a replay follows, in archives that real servers have written.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { needs } from '../support/needs.ts';
import { ArchivingServers } from '../programs/wal/archiving-servers.ts';

/** Production gets to 1,010 orders, after a trial restore has archived timeline 2 with 11. */
async function archiveTrial(servers: ArchivingServers, { isStandby = false } = {}): Promise<void> {
  await servers.restoreByHand('trial', () => servers.addOrders(1), { isStandby });
  // A checkpoint has its time in whole seconds.
  await setTimeout(1100);
  await servers.whileRunning('production', () => servers.addOrders(1000));
}

async function removeFromArchive(servers: ArchivingServers, names: RegExp): Promise<void> {
  for (const name of await servers.archived()) if (names.test(name)) await rm(join(servers.archive, name));
}

const undecided = (reason: string, hint: string): unknown =>
  expect.objectContaining({
    code: 'stray-timeline',
    blame: 'usage',
    message: expect.stringContaining(reason),
    hint: expect.stringContaining(hint),
  });

describe('a replay', { ...needs('Postgres', 'root'), timeout: 180_000 }, () => {
  test('follows the timeline of a trial only if it is told to', async () => {
    await using servers = await ArchivingServers.open();
    await archiveTrial(servers);
    await expect(servers.restoreOrders()).rejects.toEqual(undecided('after the promotion', '`timeline: 1`'));
    expect(await servers.restoreOrders({ timeline: 1 })).toBe(1010);
    expect(await servers.restoreOrders({ timeline: 2 })).toBe(11);
    await expect(servers.restoreOrders({ timeline: 7 })).rejects.toThrow('has no timeline 7 (it has 1, 2)');
  });

  test('does not follow a standby that was promoted beside production', async () => {
    await using servers = await ArchivingServers.open();
    await archiveTrial(servers, { isStandby: true });
    await expect(servers.restoreOrders()).rejects.toEqual(undecided('after the promotion', '`timeline: 1`'));
  });

  test('does not follow a trial that has archived only its history file', async () => {
    await using servers = await ArchivingServers.open();
    await archiveTrial(servers);
    await removeFromArchive(servers, /^00000002\w{16}$/);
    await expect(servers.restoreOrders()).rejects.toEqual(undecided('archived no WAL', '`timeline: 1`'));
  });

  test('does not reuse the number of a trial without a history file, nor an outdated `timeline`', async () => {
    await using servers = await ArchivingServers.open();
    await archiveTrial(servers);
    await removeFromArchive(servers, /\.history$/);
    await expect(servers.restoreOrders()).rejects.toEqual(undecided('after the promotion', '`timeline: 1`'));

    await servers.replay('replacement', { timeline: 1 });
    await servers.whileRunning('replacement', () => servers.addOrders(5));
    expect(await servers.archived()).toContain('00000003.history');
    await expect(servers.restoreOrders({ timeline: 1 })).rejects.toEqual(
      undecided('timeline 3 has taken over', '`timeline: 3`'),
    );
    expect(await servers.restoreOrders()).toBe(1015);
  });

  test('follows a deliberate rewind, and can go back to what that has left out', async () => {
    await using servers = await ArchivingServers.open();
    await servers.whileRunning('production', async () => {
      await servers.sql("SELECT pg_create_restore_point('before')");
      for (let batch = 0; batch < 4; batch++) {
        await servers.addOrders(250);
        await servers.sql('SELECT pg_switch_wal()');
      }
    });
    await servers.restoreByHand('rewound', () => servers.addOrders(5), {
      settings: "recovery_target_name = 'before'",
    });
    expect(await servers.restoreOrders()).toBe(15);
    expect(await servers.restoreOrders({ timeline: 1 })).toBe(1010);
  });

  test('follows a failover, but not a trial that has branched off before it', async () => {
    await using servers = await ArchivingServers.open();
    await servers.restoreByHand('standby', () => servers.addOrders(100), { isStandby: true });
    expect(await servers.restoreOrders()).toBe(110);

    await servers.restoreByHand('trial', async () => {}, { settings: 'recovery_target_timeline = 1' });
    await setTimeout(1100);
    await servers.whileRunning('standby', () => servers.addOrders(1));
    await expect(servers.restoreOrders()).rejects.toEqual(undecided('timeline 3 of', '`timeline: 2`'));
    expect(await servers.restoreOrders({ timeline: 2 })).toBe(111);
  });

  test('names a segment of the new timeline that is missing, though its parent has one of that number', async () => {
    await using servers = await ArchivingServers.open();
    await servers.restoreByHand('restored', async () => {
      for (let batch = 0; batch < 3; batch++) {
        await servers.addOrders(1);
        await servers.sql('SELECT pg_switch_wal()');
      }
    });
    await setTimeout(1100);
    await servers.whileRunning('production', () => servers.addOrders(100_000));
    const [, second = ''] = (await servers.archived()).filter((name) => /^00000002\w{16}$/.test(name)).sort();
    await rm(join(servers.archive, second));
    await expect(servers.restoreOrders({ timeline: 2 })).rejects.toThrow(`the WAL file ${second} is`);
  });
});
