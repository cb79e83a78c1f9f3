// What the checks of the application cost: of its services, of rows that name files, and of the files' formats.
// By default, a small project here and at `AGAINST=<commit>`, in turns. `LARGE=1` drills a million files and ten million rows instead,
// once, and `LARGE=0.01` that part of them.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Report, Step } from '../../src/pipeline/report/schema.ts';
import { runProgram } from '../../src/support/program/command.ts';
import { PACKAGE } from '../../src/support/project.ts';
import { median, turns } from '../measure.ts';
import { withCommit } from '../other-commit.ts';
import { DRILL_PROCESS, watchMemory } from '../peak-memory.ts';
import { DRILL, type Size, writeProject } from './project.ts';

/** The default is the last commit without these checks. */
const { AGAINST = '1b8b5ce4', LARGE } = process.env;

const SMALL: Size = { files: 2_000, rows: 20_000 };
const FULL: Size = { files: 1_000_000, rows: 10_000_000 };
/** A part of the command line of the program that reads formats. It is seen only if the lab is on this machine. */
const READER = 'formats/main.py';

export const application = (): Promise<void> =>
  LARGE === undefined ? withCommit(AGAINST, compare) : drillLarge(Number(LARGE));

/** Times are those of the reports: opening the lab takes longer than the checks, and varies more. */
async function compare(other: string, home: string): Promise<void> {
  const [today, before] = [join(home, 'today'), join(home, 'before')];
  for (const project of [today, before]) await writeProject(project, SMALL);
  const night = async () => ({ ours: await runDrill(PACKAGE, today), theirs: await runDrill(other, before) });
  console.log('application: a first night of each, which installs what they need and is not measured');
  await night();
  const nights: Awaited<ReturnType<typeof night>>[] = [];
  for (let turn = 1; turn <= turns; turn++) {
    const one = await night();
    nights.push(one);
    console.log(
      `application, turn ${turn}: ours ${describe(one.ours)}; at ${AGAINST} ${describe(one.theirs)}`,
    );
  }
  const ratio = median(nights.map(({ ours, theirs }) => ours.totalSeconds / theirs.totalSeconds));
  const cost = median(nights.map(({ ours, theirs }) => checkSeconds(ours) - checkSeconds(theirs)));
  const allowed = 3 + median(nights.map(({ ours }) => restoreSeconds(ours))) / 10;
  console.log(
    `application: ${SMALL.files} files and ${SMALL.rows} rows: ratio ${ratio.toFixed(2)} to the drill at ${AGAINST}; ` +
      `the checks take ${cost.toFixed(1)} s more (to reach: 3 s and a tenth of the restore, ${allowed.toFixed(1)} s)`,
  );
}

async function drillLarge(part: number): Promise<void> {
  const size = { files: Math.ceil(FULL.files * part), rows: Math.ceil(FULL.rows * part) };
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-bench-'));
  try {
    console.log(`application: a first night with ${size.files} files and ${size.rows} rows`);
    await writeProject(home, size);
    using drill = watchMemory(DRILL_PROCESS);
    using reader = watchMemory(READER);
    const report = await runDrill(PACKAGE, home);
    printSteps(report.steps.filter(({ phase }) => phase === 'verify'));
    for (const { name, detail } of report.checks) console.log(`  ${name}: ${detail}`);
    console.log(
      `application: ${describe(report)}; at most ${drill.peak.toFixed(0)} MiB in the drill's process, ` +
        `and ${reader.peak.toFixed(0)} MiB in the reader of formats (to reach: 1 GB together)`,
    );
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}

/** @param tree the clone whose program runs @throws DrillError unless the drill recovers */
async function runDrill(tree: string, project: string): Promise<Report> {
  // The usual limit of half an hour would end what is to be measured.
  const argv = [join(tree, 'src/cli/start.mjs'), 'run', DRILL, '--drill-limit', '600'];
  await runProgram('node', argv, { cwd: project });
  return JSON.parse(await readFile(join(project, 'reports/latest', DRILL, 'report.json'), 'utf8')) as Report;
}

const secondsOf = ({ steps }: Report, phases: readonly Step['phase'][]): number =>
  steps.filter(({ phase }) => phases.includes(phase)).reduce((sum, { seconds }) => sum + seconds, 0);

const restoreSeconds = (report: Report): number => secondsOf(report, ['restore', 'first-response']);

/** Without the proof of a first night, which empties the volumes and starts all again. */
const checkSeconds = (report: Report): number =>
  secondsOf(report, ['verify']) -
  (report.steps.find(({ name }) => name === `check: the expectations depend on the restored data`)?.seconds ??
    0);

const describe = (report: Report): string =>
  `${report.totalSeconds.toFixed(1)} s (restore ${restoreSeconds(report).toFixed(1)} s, checks ${checkSeconds(report).toFixed(1)} s)`;

function printSteps(steps: readonly Step[], indent = '  '): void {
  for (const { name, seconds, parts } of steps.filter((step) => step.seconds >= 0.1)) {
    console.log(`${indent}${seconds.toFixed(1)} s ${name}`);
    printSteps(parts, `${indent}  `);
  }
}
