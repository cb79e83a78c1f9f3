// The errors here are those of the system itself.
import { writeFile } from 'node:fs/promises';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { explainBreakdown } from '../../../src/support/breakdown.ts';
import { finding, labFailure } from '../../../src/support/errors.ts';
import { hasRefused } from '../../../src/support/program/machine-failure.ts';

const blameless = (code: string) => ({
  code,
  blame: 'lab',
  hint: expect.stringContaining('says nothing about the backup') as string,
});

test('a full disk: what is needed, and what to remove', async () => {
  const told = explainBreakdown(await writeFile('/dev/full', 'x').catch((error: unknown) => error));
  expect(told).toMatchObject(blameless('disk-full'));
  expect(told).toHaveProperty('hint', expect.stringMatching(/validate.*clean --all/));
});

test('a full disk, as tar says it in the middle of a block', () => {
  const error = labFailure('tar: compose.tar: Wrote only 8192 of 10240 bytes', {
    code: 'image',
    hint: 'Check apt.',
  });
  expect(explainBreakdown(error)).toMatchObject(blameless('disk-full'));
});

test('tar has refused nothing if the disk was full many lines before its end', () => {
  const after = 'tar: a/b.jpg: Cannot open: No such file or directory\n'.repeat(20);
  expect(hasRefused(2, after)).toBe(true);
  expect(hasRefused(2, `tar: a: Cannot mkdir: No space left on device\n${after}`)).toBe(false);
});

test('a row that speaks of a full disk does not excuse a dump that was refused', () => {
  const after = 'ERROR:  relation "orders" does not exist\n'.repeat(20);
  expect(hasRefused(3, `CONTEXT:  COPY logs, line 1: "ENOSPC, no space left"\n${after}`)).toBe(true);
});

test('an engine whose socket is gone', async () => {
  const [error] = (await once(connect('/nowhere/docker.sock'), 'error')) as [Error];
  expect(explainBreakdown(error)).toMatchObject(blameless('engine-stopped'));
});

test('a connection that the other end breaks', async () => {
  const server = createServer((socket) => socket.once('data', () => socket.resetAndDestroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  socket.write('x');
  const [error] = (await once(socket, 'error')) as [Error];
  server.close();
  expect(explainBreakdown(error)).toMatchObject(blameless('connection-broke'));
});

test('any other error stays what it is', () => {
  const error = finding('the dump ends with: no space left', { code: 'cut-off' });
  expect(explainBreakdown(error)).toBe(error);
});

test('advice that happens to speak of a disk does not hide that this one is full', () => {
  const hint = 'Wait, or run `swarm-drill clean --all`.';
  const error = labFailure('mkdir: no space left on device', { code: 'busy', hint });
  expect(explainBreakdown(error)).toMatchObject(blameless('disk-full'));
});

test('the full disk of the vault is not that of this machine', () => {
  const error = labFailure('the vault: no space left on device', { code: 'vault-full', hint: 'Free it.' });
  expect(explainBreakdown(error)).toBe(error);
});
