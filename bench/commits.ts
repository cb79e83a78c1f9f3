// Runs a drill as it is here and as it was at another commit, in turns, each from the command to the report. It fails if today's takes longer:
// `AGAINST=<commit>` names the other one, `DRILL=<name>` another built-in drill than total-loss, or one of user-drills.ts,
// and `ALLOWED=<ratio>` how much slower it may be.
import { mkdtemp, readFile } from 'node:fs/promises';
import { cpus } from 'node:os';
import { join } from 'node:path';
import type { Report } from '../src/pipeline/report/schema.ts';
import { usage } from '../src/support/errors.ts';
import { runProgram } from '../src/support/program/command.ts';
import { PACKAGE } from '../src/support/project.ts';
import { median, timed, turns } from './measure.ts';
import { withCommit } from './other-commit.ts';
import { USER_DRILLS } from './user-drills.ts';

const { AGAINST, DRILL = 'total-loss', ALLOWED = '1.1' } = process.env;

/** The check that waits for the election of a leader, whose time is chance. */
const ELECTION = 'survives leader loss';

/** In seconds. */
interface Times {
  /** Without the election. */
  readonly whole: number;
  readonly recovery: number;
  /** Of the whole machine, since the engines of a lab are no children that the program waits for. */
  readonly processor: number;
}

export async function commits(): Promise<void> {
  if (AGAINST === undefined) throw usage('expected a commit to compare with', 'Set AGAINST, e.g. to HEAD~1.');
  await withCommit(AGAINST, async (other, home) => {
    await USER_DRILLS[DRILL]?.(join(home, 'project'));
    // The first run installs what each needs, and makes its images.
    for (const tree of [PACKAGE, other]) {
      console.log(`commits: a first run in ${tree}, which is not measured`);
      await run(tree, home);
    }
    const seen: { readonly ours: Times; readonly theirs: Times }[] = [];
    for (let turn = 1; turn <= turns; turn++) {
      const [ours, theirs] = [await run(PACKAGE, home), await run(other, home)];
      seen.push({ ours, theirs });
      console.log(`${DRILL}, turn ${turn}: ${ours.whole.toFixed(1)} s against ${theirs.whole.toFixed(1)} s`);
    }
    const ratioOf = (time: keyof Times): number =>
      median(seen.map((one) => one.ours[time] / one.theirs[time]));
    for (const time of ['whole', 'recovery', 'processor'] as const) {
      const [ours, theirs] = (['ours', 'theirs'] as const).map((side) =>
        median(seen.map((one) => one[side][time])).toFixed(1),
      );
      console.log(
        `commits: ${DRILL}, ${time}: median ${ours} s against ${theirs} s at ${AGAINST}; ratio ${ratioOf(time).toFixed(2)}`,
      );
    }
    if (ratioOf('whole') <= Number(ALLOWED)) return;
    console.error(`commits: expected a ratio of at most ${ALLOWED} for the whole`);
    process.exitCode = 1;
  });
}

/** @param home where the reports go, so that none of this is in anyone's history. @throws DrillError unless the drill recovers */
async function run(tree: string, home: string): Promise<Times> {
  const reports = await mkdtemp(join(home, 'reports-'));
  const argv = [join(tree, 'src/cli/start.mjs'), 'run', DRILL, '--reports', reports];
  const cwd = DRILL in USER_DRILLS ? join(home, 'project') : tree;
  const busyBefore = busySeconds();
  const took = await timed(() => runProgram('node', argv, { cwd }));
  const processor = busySeconds() - busyBefore;
  const report = JSON.parse(await readFile(join(reports, 'latest', DRILL, 'report.json'), 'utf8')) as Report;
  const election = report.checks.find(({ name }) => name === ELECTION)?.seconds ?? 0;
  return { whole: took - election, recovery: report.actual.rtaSeconds ?? NaN, processor };
}

const busySeconds = (): number =>
  cpus().reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0) / 1000;
