// A reporter of vitest that counts the skipped tests, in one line for each thing that the machine lacks. What they would prove is unproven here.
import type { Reporter, TestCase, TestModule, Vitest } from 'vitest/node';
import { count } from '../../src/support/count.ts';

export class SkippedReporter implements Reporter {
  #vitest: Vitest | undefined;

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const isFiltered = this.#vitest?.config.testNamePattern !== undefined;
    const skipped = modules
      .flatMap((module) => [...module.children.allTests('skipped')])
      .filter((test) => !isFiltered || test.meta().lacks !== undefined);
    // .ci/steps.sh collects the lines that begin with `skipped`.
    for (const [reason, tests] of Map.groupBy(skipped, whySkipped)) {
      const [file, ...others] = new Set(tests.map(({ module }) => module.relativeModuleId));
      const files = others.length > 0 ? `${file} and ${count(others.length, 'more file')}` : file;
      this.#vitest?.logger.log(`skipped: ${count(tests.length, 'test')}, ${reason} (${files})`);
    }
  }
}

export function whySkipped(test: TestCase): string {
  const { lacks } = test.meta();
  if (lacks !== undefined) return `because this machine lacks ${lacks}`;
  return test.module.state() === 'failed' ? 'after a failure in the same file' : 'without a reason';
}
