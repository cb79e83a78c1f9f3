import { expect, test } from 'vitest';
import { freeName } from '../../../src/support/free-name.ts';

test.each([
  [['blog'], 'shop'],
  [['shop'], 'shop-2'],
  [['shop', 'shop-2', 'shop-4'], 'shop-3'],
])('next to %j, the free name is %s', (taken, name) => {
  expect(freeName('shop', new Set(taken))).toBe(name);
});
