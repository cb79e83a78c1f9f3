// When the wait for a database server ends. test/restore/more/copied-database.test.ts has a real server.
import { expect, test, vi } from 'vitest';
import { whenServerIsUp } from '../../../../../src/pipeline/verify/application/when-server-is-up.ts';
import type { ServiceFacts } from '../../../../../src/project/compose/facts.ts';
import type { Session } from '../../../../../src/pipeline/deploy/session.ts';
import { monotonic } from '../../../../../src/support/clock.ts';
import { finding, labFailure } from '../../../../../src/support/errors.ts';
import { createInMemorySwarm } from '../../../../support/in-memory-swarm.ts';

const DB = { name: 'db', fullName: 'shop_db', replicas: 1 } as ServiceFacts;
const NO_TASK = finding('service shop_db has no running task', { code: 'no-task' });

function justStarted() {
  const { swarm, engine } = createInMemorySwarm();
  const session = { swarm, missingEntries: [] } as unknown as Session;
  return { engine, starting: { session, startedAt: monotonic(), isByRunbook: false, rto: undefined } };
}

test('asks again while the server has no container', async () => {
  const ask = vi.fn().mockRejectedValueOnce(NO_TASK).mockResolvedValue(7);
  expect(await whenServerIsUp(justStarted().starting, DB, ask)).toBe(7);
});

test('ends at once, and does not blame the backup, if the engine is gone', { timeout: 10_000 }, async () => {
  const { engine, starting } = justStarted();
  const gone = labFailure('the engine does not answer', { code: 'engine-unreachable' });
  vi.spyOn(engine.containers, 'list').mockRejectedValue(gone);
  await expect(whenServerIsUp(starting, DB, () => Promise.reject(NO_TASK))).rejects.toBe(gone);
});
