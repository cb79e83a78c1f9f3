// A recovery of a database after which the server is up, at an earlier time than requested.
import { expect, test } from 'vitest';
import { type Kept, type Seeded, type Swarm } from 'swarm-drill';
import {
  evictAndEmptyVolume,
  outputOf,
  withServicesStopped,
  type RestoredWal,
  type Volume,
} from 'swarm-drill/workload';
import walGap from '../../drills/wal-gap.drill.ts';
import { Ledger, ledger } from '../../fixtures/ledger/ledger.ts';
import { postgresBaseBackup } from '../../src/pipeline/backup/methods/methods.ts';
import { failedChecks, naive } from '../support/scenario.ts';

const shopOf = (seeded: Seeded): Ledger => (seeded as unknown as { shop: Ledger }).shop;

test('replays WAL up to a gap, where the server opens', async () => {
  const report = await naive(walGap, {
    async backup({ swarm, vault, seeded }) {
      const copy = await vault.keep(postgresBaseBackup(), shopOf(seeded).database);
      return { ...(await walGap.plan.backup({ swarm, vault, seeded })), copy };
    },
    async restore({ kept, survivors }) {
      const swarm = survivors as Swarm;
      const shop = new Ledger(swarm);
      const volume = { swarm, node: swarm.node('manager-1'), name: ledger.databaseVolume };
      await withServicesStopped(swarm, [shop.database.service], async () => {
        const archive = await evictAndEmptyVolume({ ...volume, name: ledger.archiveVolume });
        await evictAndEmptyVolume(volume);
        await (kept['copy'] as Kept<Volume, void>).restoreInto(volume);
        await (kept['late'] as Kept<Volume, RestoredWal>).restoreInto(archive);
        await recoverWithoutTarget(volume);
      });
      await swarm.converged();
      return {
        swarm,
        shop,
        app: shop,
        refusal: 'segment 1 is missing before X; recovery is possible up to Y',
      };
    },
  });
  expect(failedChecks(report)).toEqual(['recovered up to the named time']);
  expect(report.verdict).toBe('not-recovered');
});

/** As many pages on the web have it: replay what is there, and open. */
async function recoverWithoutTarget({ node, name }: Volume): Promise<void> {
  const script = `cd /data; touch recovery.signal; chown 999:999 recovery.signal
    echo "restore_command = 'cp /archive/%f %p'" >>postgresql.auto.conf`;
  const { exitCode, stderr } = await outputOf(
    await node.startTool({ argv: ['sh', '-euc', script], volumes: { [name]: '/data' } }),
  );
  if (exitCode !== 0) throw new Error(stderr);
}
