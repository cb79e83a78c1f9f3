// Which engine versions a run needs, and what to say about those that it does not use or can't have.
import type { Drill } from '../drill/plan.ts';
import { engineVersionsOf } from '../drill/conditions.ts';
import { describeUntested, isTested } from '../support/engine-version.ts';
import type { LabFacts, EngineVersion } from '../lab/lab.ts';

type Versioned = Pick<Drill, 'name'> & {
  readonly plan: Pick<Drill['plan'], 'engineVersion' | 'otherEngineVersions'>;
};

/** Returns each version that a drill names, and the one of the run if a drill uses it. */
export function requiredEngineVersions(
  drills: readonly Versioned[],
  ofRun: EngineVersion | undefined,
): readonly EngineVersion[] {
  return [...new Set(drills.flatMap(({ plan }) => engineVersionsOf(plan, ofRun)))];
}

/** Returns what the person who started the run should know, a line each. */
export function versionNotices(
  drills: readonly Versioned[],
  ofRun: EngineVersion | undefined,
  { missingEngines = [] }: Pick<LabFacts, 'missingEngines'>,
): string[] {
  const fixed = drills.filter(({ plan }) => plan.engineVersion !== undefined).map(({ name }) => name);
  return [
    ...(ofRun !== undefined && fixed.length > 0
      ? [`--engine-version does not apply to ${fixed.join(', ')}: the drill sets its own engine version`]
      : []),
    ...requiredEngineVersions(drills, ofRun)
      .filter((version) => !isTested(version))
      .map((version) => `lab: ${describeUntested(version)}`),
    ...missingEngines.map(({ version, reason }) => `lab: no nodes with engine ${version}: ${reason}`),
  ];
}
