// The script that limits the client of a data store in production, with the shells that images have.
import { existsSync } from 'node:fs';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { SUPERVISE } from '../../../src/databases/count-live-store.ts';
import { needs } from '../../support/needs.ts';

describe.for([[['sh']], [['bash']], [['busybox', 'sh']]] as const)('%s', ([[shell, ...first]]) => {
  // An engine gives each command a process group, too. The result arrives once no process has the output open.
  const supervise = (timeout: number, line: string) =>
    execa(shell, [...first, '-c', SUPERVISE, String(timeout), 'sh', '-c', line], {
      detached: true,
      reject: false,
    });
  const tools = needs('Linux', 'bash', 'busybox');

  test('passes on output and exit code at once, and removes its directory', tools, async () => {
    const { exitCode, stdout } = await supervise(600, 'touch "$TMPDIR/password"; echo "$TMPDIR"; exit 3');
    expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: expect.stringMatching(/^\/.*tmp/) });
    expect(existsSync(stdout)).toBe(false);
  });

  test('ends a whole pipeline at the timeout, even if it ignores SIGTERM', tools, async () => {
    const { failed, stdout } = await supervise(1, 'trap "" TERM; echo "$TMPDIR"; sleep 600 | sleep 600');
    expect({ failed, stdout }).toEqual({ failed: true, stdout: expect.stringMatching(/^\/.*tmp/) });
    expect(existsSync(stdout)).toBe(false);
  });
});
