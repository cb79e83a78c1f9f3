// Which files a backup may lack, although they exist before and after the job.
import { expect, test } from 'vitest';
import type { Item } from '../../../../../../src/model/item.ts';
import { compare } from '../../../../../../src/pipeline/verify/baseline/compare/compare.ts';

const fileAt = (name: string, version: string): Item => ({
  kind: 'file',
  key: name,
  name,
  presence: 'content',
  aspects: { type: 'file', content: 'the same' },
  version,
});

test.for([
  ['server.pid', 'is created again', 'volatile'],
  ['queue/LOCK', 'is created again', 'volatile'],
  ['member/wal/0.tmp', 'is created again', 'volatile'],
  ['member/wal/0.wal', 'is created again', 'missing'],
  ['member/wal/0.tmp', 'stays', 'missing'],
  ['yarn.lock', 'stays', 'missing'],
] as const)('%s, which %s during the job, counts as %s', async ([name, during, outcome]) => {
  const outcomes: string[] = [];
  const after = fileAt(name, during === 'stays' ? '1' : '2');
  await compare({ before: [[fileAt(name, '1')]], after: [[after]], restored: [] }, { loses: [] }, (judged) =>
    outcomes.push(judged.outcome),
  );
  expect(outcomes).toEqual([outcome]);
});
