import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { needs } from '../support/needs.ts';

test(
  'a program that a child has started ends with this process, even if it ignores TERM',
  needs('Linux'),
  async () => {
    const code = `const { runProgram } = await import('${new URL('../../src/support/program/command.ts', import.meta.url).href}');
    await runProgram('sh', ['-c', 'trap "" TERM; sleep 60 & echo $! >&2; wait'], { hasChildren: true, isHopeless: console.log });`;
    const running = execa(process.execPath, ['--input-type=module', '-e', code], { reject: false });
    const pid = Number(await once(running.stdout, 'data'));
    const command = () => readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
    await expect.poll(command).toContain('sleep');
    running.kill('SIGKILL');
    await expect.poll(command, { timeout: 20_000 }).toBe('');
  },
);
