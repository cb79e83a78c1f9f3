// actionlint on a workflow of GitHub.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { toolOrUnproven } from './tools.ts';

/** Returns what it finds. The test is unproven on a machine without it. */
export function lintWorkflow(context: TestContext, text: string): { kind: string; message: string }[] {
  const cwd = mkdtempSync(join(tmpdir(), 'swarm-drill-actionlint-'));
  try {
    writeFileSync(join(cwd, 'workflow.yml'), text);
    const { output } = toolOrUnproven(context, 'actionlint', ['-format', '{{json .}}', 'workflow.yml'], {
      cwd,
    });
    return JSON.parse(output) as { kind: string; message: string }[];
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
