// Runs a drill as it is here and as it was at another commit, in turns, each from the command to the report. It fails if today's takes longer:
// `AGAINST=<commit>` names the other one, `DRILL=<name>` another drill than total-loss, `ALLOWED=<ratio>` how much slower it may be.
import { mkdtemp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Report } from '../src/report/schema.ts';
import { usage } from '../src/support/errors.ts';
import { runProgram } from '../src/support/program/command.ts';
import { PACKAGE } from '../src/support/project.ts';
import { against, median } from './measure.ts';
import { withCommit } from './other-commit.ts';

const { AGAINST, DRILL = 'total-loss', ALLOWED = '1.1' } = process.env;

/** Of the recoveries in a work tree, in seconds. */
const recoveries = new Map<string, number[]>();

export async function commits(): Promise<void> {
  if (AGAINST === undefined) throw usage('expected a commit to compare with', 'Set AGAINST, e.g. to HEAD~1.');
  await withCommit(AGAINST, async (other, home) => {
    // The first run installs what each needs, and makes its images.
    for (const tree of [PACKAGE, other]) {
      console.log(`commits: a first run in ${tree}, which is not measured`);
      await run(tree, home);
    }
    recoveries.clear();
    const { ours, plain, ratio } = await against(
      DRILL,
      () => run(PACKAGE, home),
      () => run(other, home),
    );
    const recovery = (tree: string): string => median(recoveries.get(tree) ?? []).toFixed(1);
    console.log(
      `commits: ${DRILL}: median ${ours.toFixed(1)} s (recovery ${recovery(PACKAGE)} s) against ${plain.toFixed(1)} s ` +
        `(recovery ${recovery(other)} s) at ${AGAINST}; ratio ${ratio.toFixed(2)} (at most ${ALLOWED})`,
    );
    if (!(ratio <= Number(ALLOWED))) process.exitCode = 1;
  });
}

/** @param home where the reports go, so that none of this is in anyone's history. @throws DrillError unless the drill recovers */
async function run(tree: string, home: string): Promise<void> {
  const reports = await mkdtemp(join(home, 'reports-'));
  const argv = [join(tree, 'src/cli/start.mjs'), 'run', DRILL, '--reports', reports];
  await runProgram('node', argv, { cwd: tree });
  const report = JSON.parse(await readFile(join(reports, 'latest', DRILL, 'report.json'), 'utf8')) as Report;
  recoveries.set(tree, [...(recoveries.get(tree) ?? []), report.actual.rtaSeconds ?? NaN]);
}
