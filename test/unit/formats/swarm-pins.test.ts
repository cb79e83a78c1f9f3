// The pin that a backup of an earlier version has left is taken away without a trace.
import { expect, test } from 'vitest';
import type { ServiceSpec } from '../../../src/lab/engine/api.ts';
import { withoutPin } from '../../../src/formats/swarm/pins.ts';

const specOf = (Placement: ServiceSpec['TaskTemplate']['Placement'] = {}): ServiceSpec => ({
  Name: 'db',
  Mode: { Replicated: { Replicas: 1 } },
  TaskTemplate: { Placement },
});

const pin = { constraints: ['node.id!=c'], perNode: { pinned: 1, own: 3 } };

test('what was pinned is as before without the pin', () => {
  const pinned = specOf({ Constraints: ['node.labels.disk==ssd', 'node.id!=c'], MaxReplicas: 1 });
  expect(withoutPin(pinned, pin)).toEqual(specOf({ Constraints: ['node.labels.disk==ssd'], MaxReplicas: 3 }));
});

test('a service that is not pinned, or was changed since, is not touched', () => {
  const spec = specOf({ Constraints: ['node.role==manager'], MaxReplicas: 2 });
  expect(withoutPin(spec, pin)).toBe(spec);
});
