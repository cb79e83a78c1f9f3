// A reporter of vitest that records each file for `.ci/full` when it ends, so that an interrupted run loses only the files in progress.
import type { Reporter, TestModule } from 'vitest/node';
import { whySkipped } from '../skipped.ts';
import { appendResult } from './results.ts';

export class ResultReporter implements Reporter {
  readonly #began = new Map<string, number>();

  onTestModuleQueued({ moduleId }: TestModule): void {
    this.#began.set(moduleId, performance.now());
  }

  onTestModuleEnd(module: TestModule): void {
    const { FULL_RESULTS: file, FULL_REVISION: revision } = process.env;
    if (file === undefined || revision === undefined) return;
    appendResult(file, {
      name: module.relativeModuleId,
      revision,
      passed: module.ok(),
      seconds: Math.round(performance.now() - (this.#began.get(module.moduleId) ?? 0)) / 1000,
      skipped: [...module.children.allTests('skipped')].map(
        (test) => `${test.fullName}, ${whySkipped(test)}`,
      ),
    });
  }
}
