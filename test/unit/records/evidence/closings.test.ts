// Whose findings count as closed, by what people have signed.
import { expect, test } from 'vitest';
import { listClosed } from '../../../../src/records/evidence/format/closings.ts';

const DRILLS = [
  { drill: 'shop', verdict: 'not-recovered' },
  { drill: 'blog', verdict: 'inconclusive' },
  { drill: 'wiki', verdict: 'recovered' },
];

test.for([
  ['a finding', ['shop'], ['shop']],
  ['an inconclusive night that somebody has explained', ['blog'], ['blog']],
  ['both', ['blog', 'shop'], ['shop', 'blog']],
  ['the only finding, in a ledger that names none', [undefined], ['shop']],
  ['nothing that recovered', ['wiki'], []],
] as const)('closes %s', ([, closings, closed]) => {
  expect(listClosed(closings, DRILLS)).toEqual(closed);
});
