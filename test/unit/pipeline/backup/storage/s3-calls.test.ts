// Who is blamed for a job that fails after its calls to the lab's S3 server.
import { expect, test } from 'vitest';
import { blameUnserved } from '../../../../../src/pipeline/backup/storage/s3-calls.ts';
import { finding, usage } from '../../../../../src/support/errors.ts';

const FAILED = finding('the backup job exited with code 1', { code: 'backup-job-failed' });
const UNSERVED = { kind: 'unserved', text: 'DELETE /<bucket>?lifecycle' } as const;
const SERVED = [
  { kind: 'archived', text: 'GLACIER' },
  { kind: 'encrypted', text: 'SSE-KMS' },
] as const;

test('blames the job if the lab has served all calls', () => {
  expect(blameUnserved(FAILED, [])).toBe(FAILED);
  expect(blameUnserved(FAILED, SERVED)).toBe(FAILED);
});

test('blames the lab after a call that it could not serve', () => {
  expect(blameUnserved(FAILED, [...SERVED, UNSERVED])).toMatchObject({
    blame: 'lab',
    code: 'call-not-served',
    message: expect.stringContaining(`the call ${UNSERVED.text}; after that, ${FAILED.message}`) as string,
  });
});

test('leaves an error that is no finding', () => {
  const mistake = usage('the drill file lacks a field', 'Add it.');
  expect(blameUnserved(mistake, [UNSERVED])).toBe(mistake);
});
