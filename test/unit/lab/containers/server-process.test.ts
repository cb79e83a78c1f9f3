// `/proc` is never empty: where nothing comes back, the connection broke, and no backup is to blame.
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { findServerProcess } from '../../../../src/lab/containers/server-process.ts';
import type { ServiceTask } from '../../../../src/lab/containers/task.ts';

function taskThatPrints(output: string): ServiceTask {
  const startProcess = async () => ({
    io: Object.assign(Readable.from([Buffer.from(output)]), { end: () => undefined }),
    exitCode: async () => 0,
    stderr: () => '',
  });
  return {
    id: 'c1',
    service: 'db',
    node: { name: 'node', engine: { containers: { startProcess } } },
  } as unknown as ServiceTask;
}

test('an empty answer is a failure of the lab', async () => {
  const broken = { code: 'connection-broke', blame: 'lab' };
  await expect(findServerProcess(taskThatPrints(''), 'Postgres', ['postgres'])).rejects.toMatchObject(broken);
});

test('a container with other processes has no server', async () => {
  const found = findServerProcess(taskThatPrints('Name:\tpgbouncer\nPid:\t1\n'), 'Postgres', ['postgres']);
  await expect(found).rejects.toMatchObject({ code: 'no-server', blame: 'finding' });
});
