import { expect, test } from 'vitest';
import { freeBeside } from '../../../src/lab/subnets.ts';

test.for([
  [['172.17.0.0/16', 'fd00::/64'], '172.31.240'],
  [['172.31.240.0/24', '172.31.241.128/28'], '172.31.242'],
  [['172.31.0.0/16'], '198.18.240'],
  [['172.16.0.0/12', '198.18.0.0/15'], undefined],
] as const)('beside %j, the first free subnet is %s', ([taken, first]) => {
  expect(freeBeside(taken)[0]).toBe(first);
});
