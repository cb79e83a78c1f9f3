import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { ownerIsAlive, ownerIsGone, ownerOf, ownerOfTag, tagOf } from '../../../src/support/owner.ts';
import { needs } from '../../support/needs.ts';

/** Above the highest process id that a kernel gives. */
const NO_PID = 2 ** 23;

afterEach(() => vi.restoreAllMocks());

test('knows a process by its id and when it began', () => {
  const own = ownerOf(process.pid);
  expect(ownerIsAlive(own)).toBe(true);
  expect(ownerIsAlive(ownerOf(NO_PID))).toBe(false);
  // The id was given again. Only Linux shows when a process began.
  expect(ownerIsAlive(own.replace(/\d*$/, '1'))).toBe(process.platform !== 'linux');
});

test('takes a process of another user for alive where /proc hides it: its drill must not be removed', () => {
  vi.spyOn(process, 'kill').mockImplementation(() => {
    throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' });
  });
  expect(ownerIsAlive(ownerOf(NO_PID))).toBe(true);
});

test('knows that a process has ended that its parent has not asked for', needs('Linux'), async () => {
  // The shell becomes a program that waits for no child.
  const parent = execFile('sh', ['-c', 'sleep 60 & echo $!; exec sleep 60']);
  try {
    const [pid] = (await once(parent.stdout as NodeJS.ReadableStream, 'data')) as [string];
    const owner = ownerOf(Number(pid));
    expect(ownerIsAlive(owner)).toBe(true);
    // Until then, the shell would ask for it.
    await vi.waitUntil(async () => (await readFile(`/proc/${parent.pid}/comm`, 'utf8')) === 'sleep\n');
    process.kill(Number(pid));
    await vi.waitUntil(() => !ownerIsAlive(owner), { timeout: 10_000 });
    expect(process.kill(Number(pid), 0)).toBe(true);
  } finally {
    parent.kill();
  }
});

const HOUR = 3_600_000;
/** A process that is not here, as it is named where these of the ids after the host's name differ. */
function ownerWith(...others: readonly ('namespace' | 'boot' | 'machine')[]): string {
  return ownerOf(NO_PID).replace(/(?<=@)[^:]+/, (ids) =>
    (['namespace', 'boot', 'machine'] as const)
      .map((name, index) => (others.includes(name) ? 'other' : ids.split('-')[index]))
      .join('-'),
  );
}

test.for([
  ['another container', ownerWith('namespace')],
  ['another machine', ownerWith('boot', 'machine')],
] as const)('waits a day for a process of %s with the name of this host', ([, owner]) => {
  expect(ownerIsGone(owner, Date.now() - 23 * HOUR)).toBe(false);
  expect(ownerIsGone(owner, Date.now() - 25 * HOUR)).toBe(true);
});

test.for([
  ['from before a reboot', ownerWith('boot')],
  ['of a container that shares the processes of this host', ownerWith('machine')],
  ['of 0.4.0', ownerOf(NO_PID).replace(/@[^:]+/, '')],
] as const)('knows at once that a process %s has ended', ([, owner]) => {
  expect(ownerIsGone(owner, Date.now())).toBe(true);
});

test('finds the owner of a file by its tag, unless that is of another container', () => {
  expect(ownerOfTag(tagOf(process.pid))).toBe(ownerOf(process.pid));
  expect(ownerIsAlive(ownerOfTag(tagOf(NO_PID).replace(/^\w+/, '00000000')))).toBe(true);
});
