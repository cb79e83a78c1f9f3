// Only what a tool says of the data blames a backup. With any other error, nobody knows whether the backup comes back.
import { text } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { readFromTool, type Tool } from '../../../src/sources/tool.ts';

const tool: Tool = { program: 'sh', install: '', store: 'restic repository b2', env: {}, cwd: '/' };

test.for([
  ['StreamPack: ReadFull: unexpected EOF', 'finding'],
  ['Unknown blob 5f1c', 'finding'],
  ['open /srv/backup/data/40/5f1c: no such file or directory', 'finding'],
  ['Data integrity error: Segment entry checksum mismatch', 'finding'],
  ['Load(<data/5f1c>) failed: NoSuchKey: The specified key does not exist', 'finding'],
  ['dial tcp: connection refused', 'harness'],
  ['tar: ./uploads/1.jpg: Cannot open: Permission denied', 'harness'],
  ['Fatal: 403 Forbidden', 'harness'],
  ['panic: runtime error', 'harness'],
] as const)('%s', async ([said, blame]) => {
  const reading = text(readFromTool(tool, ['-c', 'echo "$0" >&2; exit 1', said]));
  await expect(reading).rejects.toMatchObject({
    blame,
    message: expect.stringContaining('(restic repository b2)') as string,
  });
});

test('ends a tool that tries again and again, and says what it tried', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const said =
    'Stat(<config/>) returned error, retrying after 706ms: Head "http://:***@b2/config": connection refused';
  const restic = { ...tool, program: 'sh', retries: /retrying after/ };
  const reading = text(
    readFromTool(restic, ['-c', 'trap "exit 1" TERM; while echo "$0" >&2; do sleep 0.1; done', said]),
  );
  const timer = setInterval(() => vi.advanceTimersByTime(10_000), 100);
  await expect(reading).rejects.toMatchObject({
    blame: 'harness',
    message: expect.stringContaining('connection refused (restic repository b2)') as string,
  });
  clearInterval(timer);
  vi.useRealTimers();
});
