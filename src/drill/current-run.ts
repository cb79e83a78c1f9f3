// Gives the functions that a drill's own code calls, such as `attach` and `app.url`, access to the running drill.
import { AsyncLocalStorage } from 'node:async_hooks';
import { usage } from '../support/errors.ts';
import { showsFixtures } from '../support/redaction/fixtures.ts';
import { Scope } from '../support/scope.ts';
import type { RunContext } from './runtime.ts';

interface CurrentRun {
  readonly run: RunContext;
  /** Local ports and clients. They are closed after the last check, even if the lab is kept. */
  readonly connections: Scope;
}

const current = new AsyncLocalStorage<CurrentRun>();

export async function withCurrentRun(run: RunContext, body: () => Promise<void>): Promise<void> {
  const connections = new Scope();
  try {
    await current.run({ run, connections }, body);
  } finally {
    // Errors are recorded as steps. They say nothing about the backup.
    await connections.close();
  }
}

export const currentRun = (): RunContext | undefined => current.getStore()?.run;

/** @param caller the public function, for the error @throws DrillError `usage` if no drill is running */
export function requireRun(caller: string): CurrentRun {
  const found = current.getStore();
  if (found) return found;
  throw usage(
    `\`${caller}\` was called outside the phases and checks of a drill`,
    `In the drill's code, move the call of \`${caller}\` into a check, or into a phase function such as \`verify\`. The call does not work at the top level of a file.`,
  );
}

/** Whether the lab may contain production data, which must stay out of reports. */
export function hasStoredData(): boolean {
  const run = currentRun();
  return (
    run !== undefined &&
    !showsFixtures() &&
    (run.drill.plan.kind === 'stored-backup' || run.journal.storedBackupsRead > 0)
  );
}
