// Objects that are removed, seen through a manager's engine.
import { expect, test } from 'vitest';
import { removeServices } from '../../../../src/pipeline/destroy/objects.ts';
import { EngineError } from '../../../../src/lab/engine/errors.ts';
import type { Swarm } from '../../../../src/lab/swarm/swarm.ts';

test('a service is gone when the swarm knows that its tasks have ended', async () => {
  let isRemoved = false;
  // A frozen node does not report the end of its task.
  const reported = ['running', 'running', 'shutdown'];
  const engine = {
    services: {
      async inspect() {
        if (isRemoved) throw new EngineError(404, 'service web not found');
        return { ID: 's1' };
      },
      async remove() {
        isRemoved = true;
      },
    },
    tasks: {
      list: async () => [
        { ServiceID: 's1', Status: { State: reported.shift() } },
        { ServiceID: 's2', Status: { State: 'running' } },
      ],
    },
  };
  const swarm = { manager: async () => ({ engine }) } as unknown as Swarm;
  const { proof } = await removeServices(swarm, 'web');
  expect(proof).toMatchObject([{ before: 'present', after: 'gone' }]);
  expect(reported).toEqual([]);
});
