// Setup file where vitest runs the drills, e.g. in an editor: every drill that a file declares is a test, which runs it as `run` does.
import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { onDrillDeclared } from '../drill/drill.ts';
import type { Run } from '../pipeline/report/schema.ts';
import { siblingModule } from '../support/project.ts';

const MAIN = siblingModule(import.meta, '../cli/main');

onDrillDeclared(({ title, name, file }) => {
  // A drill may import another drill's file.
  if (file !== expect.getState().testPath) return;
  test(title, async ({ signal }) => {
    const program = spawn(process.execPath, [MAIN, 'run', name, '--json'], {
      stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
    });
    signal.addEventListener('abort', () => program.kill('SIGINT'), { once: true });
    const output = text(program.stdout as Readable);
    // Vitest ends an aborted test immediately; the worker must wait until the drill has cleaned up.
    onTestFinished(() => output.then(() => undefined), 0);
    const { verdict, drills } = JSON.parse(await output) as Run;
    expect(verdict, drills[0]?.reason).toBe('recovered');
  });
});
