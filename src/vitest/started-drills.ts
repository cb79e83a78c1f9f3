// The program that runs drills for vitest, as seen from there: src/runner/run-for-vitest.ts is its other end.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Report } from '../pipeline/report/schema.ts';
import { PACKAGE } from '../support/project.ts';

/** What the program prints for each file. */
export interface FileReports {
  /** Absolute. */
  readonly file: string;
  /** One for each drill that the file declares. */
  readonly reports: readonly Report[];
}

export class StartedDrills {
  readonly #program;
  /** Resolves when all drills have ended, and their lab is gone. */
  readonly ended: Promise<unknown>;
  readonly #results = new Map<string, PromiseWithResolvers<readonly Report[] | undefined>>();

  /** @param project its directory */
  constructor(files: readonly string[], project: string) {
    for (const file of files) this.#results.set(file, Promise.withResolvers());
    // In a process group of its own: Ctrl-C reaches it through vitest.
    this.#program = spawn(
      process.execPath,
      [join(PACKAGE, 'entry/swarm-drill.mjs'), 'run-for-vitest', ...files],
      { cwd: project, detached: true, stdio: ['pipe', 'pipe', 'pipe'] },
    );
    // Vitest writes around what it shows itself only if it comes through its own streams.
    this.#program.stderr.on('data', (printed: Buffer) => process.stderr.write(printed));
    this.#program.stdin.on('error', () => undefined);
    createInterface({ input: this.#program.stdout }).on('line', (line) => {
      const { file, reports } = JSON.parse(line) as FileReports;
      this.#results.get(file)?.resolve(reports);
    });
    this.ended = once(this.#program, 'close').finally(() => {
      for (const { resolve } of this.#results.values()) resolve(undefined);
    });
  }

  /** Resolves when the drills of the file have ended; undefined if the program ended without a result. */
  async reportsOf(file: string): Promise<readonly Report[] | undefined> {
    return this.#results.get(file)?.promise;
  }

  /** Stops the drills that still run. They clean up. */
  stop(): void {
    this.#program.stdin.end();
  }
}
