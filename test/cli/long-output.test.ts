// What a command prints arrives as a whole, however slowly it is read: `run --json` of a few drills is longer than a pipe.
import { expect, test } from 'vitest';
import { execa } from 'execa';

test('a command ends when all of its output was read', async () => {
  const module = JSON.stringify(new URL('../../src/cli/command-line.ts', import.meta.url).href);
  const program = `
    const { runCommandLine } = await import(${module});
    const { Command } = await import('commander');
    const print = async () => new Command('print').action(() => process.stdout.write('x'.repeat(1_000_000)));
    await runCommandLine(['print'], { description: '', commands: { print } });`;
  const read = '"$0" --input-type=module --eval "$1" | (sleep 1; wc --bytes)';
  const { stdout } = await execa('sh', ['-c', read, process.execPath, program], {
    cwd: import.meta.dirname,
  });
  expect(stdout.trim()).toBe('1000000');
});
