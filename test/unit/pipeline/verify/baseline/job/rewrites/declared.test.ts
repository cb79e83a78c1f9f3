// Which files an entry of `rewrites` covers.
import { expect, test } from 'vitest';
import type { Item } from '../../../../../../../src/model/item.ts';
import { isDeclared } from '../../../../../../../src/pipeline/verify/baseline/job/rewrites/rewrites.ts';

const FILE: Item = {
  kind: 'file',
  key: 'queues/3.log',
  name: 'queues/3.log',
  presence: 'content',
  aspects: {},
};

test.for([
  ['data', 'data/queues', true],
  ['./data', './data/queues', true],
  ['./data', './data/queues/3.log', true],
  ['./data', './data/', true],
  ['../data', '../data/queues', true],
  ['/srv/data', '/srv/data/queues', true],
  ['./data', './data/queue', false],
  ['./data', '../data/queues', false],
] as const)('in the mount %s, %s covers queues/3.log: %s', ([path, entry, expected]) => {
  expect(isDeclared(FILE, { path, declared: [entry], turn: undefined, hasCounts: false })).toBe(expected);
});
