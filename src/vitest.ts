// The entry `swarm-drill/vitest`: the drills of a project as tests of vitest.
import type { TestProjectInlineConfiguration } from 'vitest/config';
import { requireNode } from './support/node-version.mjs';
import { drillTests } from './vitest/plugin.ts';

/**
 * Returns a project for `test.projects` in vitest's configuration: each check of a drill is a test.
 *
 * Drills run one at a time. They are in no history, ledger or evidence:
 * `swarm-drill run` does that.
 */
export const drills = (): TestProjectInlineConfiguration => {
  requireNode();
  return {
    plugins: [drillTests()],
    test: {
      name: 'drills',
      include: ['drills/**/*.drill.{ts,yml,yaml}'],
      // They are measured: vitest then runs nothing beside them.
      fileParallelism: false,
    },
  };
};
