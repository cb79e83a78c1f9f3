// The comparisons of the commit that the benchmark measures against, behind the interface of the conformance suite's adapter.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CheckResult } from '../../src/model/check.ts';
import type { Session } from '../../src/pipeline/deploy/session.ts';
import { runProgram } from '../../src/support/program/command.ts';
import type { Targets } from '../../test/conformance/support/drills.ts';

export const EARLIER = 'e35e4509';

export type Verify = (restored: Session) => Promise<readonly CheckResult[]>;

/** Each reads the baseline. The job drill reads it before and after the job. */
export interface Drills {
  readonly job: (session: Session, restore: Targets, directory: string) => Promise<Verify>;
  readonly typescript: (session: Session) => Promise<Verify>;
}

interface Check {
  readonly covers: readonly string[];
}

/** What the benchmark calls of `MODULES`. */
interface Functions {
  readonly findTargets: (drill: object, stacks: unknown) => unknown;
  readonly findDataSet: (session: Session, options: object) => Promise<unknown>;
  readonly writeMarker: (session: Session, data: unknown, id: string) => Promise<void>;
  readonly readSnapshot: (session: Session, data: unknown, directory: string) => Promise<unknown>;
  readonly baselineChecks: (baseline: object) => Check[];
  readonly readStackContents: (session: Session, leaveOut: object) => Promise<object>;
  readonly stackChecks: (session: Session, baseline: object, options: object) => Check[];
  readonly runCheck: (check: Check) => Promise<CheckResult>;
}

const MODULES = [
  'drill/run-check',
  'own-backup/drill-file/targets',
  'own-backup/job/baseline/checks',
  'own-backup/job/baseline/data-set',
  'own-backup/job/baseline/markers',
  'own-backup/job/baseline/snapshot',
  'own-backup/typescript/compare/stack-contents',
];

const DATA = ['volume contents', 'database rows', 'database roles'];

/** `itertools.batched` needs Python 3.12. The tools image has it, but here the readers run with this machine's Python. */
const BATCHED = `from itertools import islice
def batched(items, size):
    items = iter(items)
    return iter(lambda: tuple(islice(items, size)), ())`;

/** Installs the dependencies of a work tree of `EARLIER`, and compiles it. */
export async function prepareEarlier(tree: string): Promise<void> {
  const reader = join(tree, 'src/check/files/manifest.py');
  await writeFile(reader, (await readFile(reader, 'utf8')).replace('from itertools import batched', BATCHED));
  await runProgram(process.execPath, ['src/cli/start.mjs', '--version'], { cwd: tree });
}

/** @param tree after `prepareEarlier` */
export async function loadEarlier(tree: string): Promise<Drills> {
  const modules = await Promise.all(MODULES.map((path) => import(join(tree, 'dist', `${path}.js`))));
  const earlier = Object.assign({}, ...modules) as Functions;
  const runChecks = async (checks: readonly Check[]): Promise<CheckResult[]> => {
    const results: CheckResult[] = [];
    for (const check of checks) results.push(await earlier.runCheck(check));
    return results;
  };
  return {
    async job(session, restore, directory) {
      const marker = 'first';
      const targets = earlier.findTargets({ restore, from: { directory } }, session.stacks);
      const data = await earlier.findDataSet(session, { targets, storagePaths: [] });
      await earlier.writeMarker(session, data, marker);
      const before = await earlier.readSnapshot(session, data, directory);
      const after = await earlier.readSnapshot(session, data, directory);
      return async (now) => {
        const restored = await earlier.readSnapshot(now, data, directory);
        return runChecks(
          earlier.baselineChecks({ data, before, after, restored, marker, hasStarted: false }),
        );
      };
    },
    async typescript(session) {
      const baseline = { ...(await earlier.readStackContents(session, {})), inventory: {} };
      return (now) =>
        runChecks(
          earlier
            .stackChecks(now, baseline, {})
            .filter(({ covers }) => covers.every((one) => DATA.includes(one))),
        );
    },
  };
}
