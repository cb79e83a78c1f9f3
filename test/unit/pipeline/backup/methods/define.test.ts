// A defined method: limits declared once.
import { expect, test } from 'vitest';
import type { ArtifactReader } from '../../../../../src/model/method.ts';
import { defineMethod } from '../../../../../src/pipeline/backup/methods/define.ts';

const method = defineMethod({
  name: 'example',
  limits: [
    { sentence: 'sockets' },
    { sentence: 'owners and times', loses: ['owner', 'mtime'] },
    { sentence: 'owners again', loses: ['owner'] },
  ],
  backup: async () => ({ snapshot: 'abc' }),
  restore: async ({ metadata }) => metadata.snapshot,
});

test('derives the sentences and the lost aspects from the limits', () => {
  expect(method.limits).toEqual(['sockets', 'owners and times', 'owners again']);
  expect(method.loses).toEqual(['owner', 'mtime']);
});

test('restores with what its backup returned', async () => {
  const artifact = { metadata: { snapshot: 'abc' } } as unknown as ArtifactReader;
  expect(await method.restore(artifact, undefined)).toBe('abc');
});
