// The comparison of each kind of drill, without the drill around it. This is the only file of the suite that calls the readers and checks.
import { runCheck } from '../../../src/drill/run-check.ts';
import type { Aspect } from '../../../src/model/aspect.ts';
import type { Check, CheckResult } from '../../../src/model/check.ts';
import type { Session } from '../../../src/pipeline/deploy/session.ts';
import { baselineChecks } from '../../../src/pipeline/verify/baseline/job/checks.ts';
import { findDataSet } from '../../../src/pipeline/verify/baseline/job/data-set.ts';
import { writeMarker } from '../../../src/pipeline/verify/baseline/job/markers.ts';
import { MARKER_PREFIX } from '../../../src/pipeline/verify/baseline/files/manifest.ts';
import { readSnapshot } from '../../../src/pipeline/verify/baseline/job/snapshot.ts';
import {
  readStackContents,
  stackChecks,
} from '../../../src/pipeline/verify/baseline/stack/stack-contents.ts';
import type { BackupDrill } from '../../../src/project/drill-file/definition.ts';
import { findTargets } from '../../../src/project/drill-file/targets.ts';

/** The field `restore` of a drill file. */
export type Targets = BackupDrill['restore'];

/** Compares the restored data with the baseline. */
type Verify = (restored: Session) => Promise<CheckResult[]>;

const MARKER = 'first';

async function runChecks(checks: readonly Check[]): Promise<CheckResult[]> {
  const results: CheckResult[] = [];
  for (const check of checks) results.push(await runCheck(check));
  return results;
}

/** Writes the markers and reads the baseline. Call what it returns after the backup job. */
export async function beginJobDrill(
  session: Session,
  restore: Targets,
  loses: readonly Aspect[],
  directory: string,
): Promise<() => Promise<Verify>> {
  const targets = findTargets({ restore, from: { directory } }, session.stacks);
  const data = await findDataSet(session, { targets, storagePaths: [] });
  await writeMarker(session, data, MARKER);
  const before = await readSnapshot(session, data);
  return async () => {
    const after = await readSnapshot(session, data);
    return async (now) => {
      const restored = await readSnapshot(now, data);
      const baseline = { data, before, after, restored, marker: MARKER, hasStarted: false, loses };
      return runChecks(baselineChecks(baseline));
    };
  };
}

const DATA = ['volume contents', 'database rows', 'database roles'];

/** Reads the baseline, without the markers of the job drill. */
export async function beginTypeScriptDrill(
  session: Session,
  volumes: readonly string[],
  loses: readonly Aspect[],
): Promise<Record<'typescript' | 'strict', Verify>> {
  const leaveOut = Object.fromEntries(volumes.map((name) => [name, [MARKER_PREFIX]]));
  const contents = await readStackContents(session, leaveOut);
  // Only the check of the swarm's objects reads it, and that does not run.
  const baseline = { ...contents, inventory: {} as never };
  const verify =
    (strict: boolean): Verify =>
    (now) => {
      const options = { loses, strict };
      const checks = stackChecks(now, baseline, options);
      return runChecks(checks.filter(({ covers }) => covers.every((one) => DATA.includes(one))));
    };
  return { typescript: verify(false), strict: verify(true) };
}
