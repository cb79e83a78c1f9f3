// Builds the recovery plan of a project from its drill files, and from the latest runs of its drills.
import { relative } from 'node:path';
import type { Drill } from '../../drill/plan.ts';
import { DRILL_VARIABLE } from '../../model/failure.ts';
import type { Report } from '../../pipeline/report/schema.ts';
import { formatVariables } from '../../pipeline/report/view/drill/procedure-view.ts';
import { openGapsOf, refusalsOf } from '../../pipeline/report/view/drill/restore-view.ts';
import { readHistory } from '../../records/history/history.ts';
import { loadRules } from '../../records/nights/overview/status/rules.ts';
import { usage } from '../../support/errors.ts';
import { namesStacks } from '../../project/drill-file/definition.ts';
import { commandLine } from '../../support/program/shell.ts';
import { PROJECT } from '../../support/project.ts';
import { listStores } from './stores.ts';
import { type Extraction, extractionOf } from './extraction.ts';
import { listNeeds, type Need } from './needs.ts';
import { findProject, type Project, type StoredDrill } from './project.ts';
import { HISTORY_DAYS } from './real-backup.ts';
import { readReportsSince, readResults, type Result, standingOf } from './results.ts';
import { type Failures, listFailures } from './sections.ts';
import { listSetUp } from './set-up.ts';
import { type Instruction, listHeld } from './steps.ts';
import { bandwidthOf } from './transfer.ts';

export interface RecoveryPlan extends Failures {
  readonly name: string;
  /** UTC. */
  readonly madeAt: string;
  /** What would keep every restore from working. */
  readonly alerts: readonly string[];
  readonly needs: readonly Need[];
  /** Lines for a shell. */
  readonly variables: string;
  /** From a machine with Docker to one that can restore. */
  readonly setUp: readonly Instruction[];
  /** How to read each backup source without swarm-drill. */
  readonly extractions: readonly Extraction[];
}

interface PlanOptions {
  /** The directory of all runs. */
  readonly reports: string;
  /** The name of a stack or Compose project. Default: the only one. */
  readonly project: string | undefined;
  /** UTC. */
  readonly now: string;
}

/** @param drills all of the project's directory @throws DrillError `usage` */
export async function buildPlan(drills: readonly Drill[], options: PlanOptions): Promise<RecoveryPlan> {
  const { reports, now } = options;
  const project = findProject(drills, options.project);
  const { failures, stored } = project;
  const history = await readHistory(reports);
  if (history.drillNames.size === 0)
    throw usage(
      `found no runs in the directory ${reports}`,
      'Run the drills first. Pass the directory of all runs, such as `reports`, and not that of one run.',
    );
  const names = [...failures, ...(stored ? [stored] : [])].map(({ drill }) => drill.name);
  const results = await readResults(history, names, { rules: await loadRules(history, undefined), now });
  const ofStored = stored && results.get(stored.drill.name);
  const since = Date.parse(now) - HISTORY_DAYS * 86_400_000;
  const recent = stored ? await readReportsSince(history, stored.drill.name, since) : [];
  const { sections, untested } = listFailures(project, results, {
    proven: ofStored?.proven,
    recent: recent.length > 0 ? recent : [ofStored?.last ?? []].flat(),
    bandwidth: bandwidthOf([...failures.map(({ job }) => job.read), ...(stored ? [stored.read] : [])]),
    held: await listHeld(project),
  });
  const variables = sections.flatMap(({ procedure }) => Object.entries(procedure?.variables ?? {}));
  const stores = stored ? listStores(stored.read) : [];
  const machine = await stored?.drill.plan.ofMachine?.();
  return {
    name: project.name,
    madeAt: now,
    alerts: [
      ...(stored && ofStored ? judgeStored(project, stored, ofStored) : [lacksStored(project)]),
      ...project.unloaded.map(
        ({ name, reason }) => `This plan lacks the drill ${name}, which can't be loaded: ${reason}`,
      ),
    ],
    sections,
    untested,
    needs: listNeeds(project, { stores, machine, last: ofStored?.last }),
    setUp: await listSetUp(project, stores, machine),
    extractions: await Promise.all(stores.map(extractionOf)),
    variables: formatVariables(
      Object.fromEntries(variables),
      stored && { [DRILL_VARIABLE]: commandLine([stored.drill.name]) },
    ),
  };
}

function lacksStored({ failures: [{ job }] }: Project): string {
  const [stack] = job.read.stacks;
  const init = commandLine([
    'npx',
    'swarm-drill',
    'init',
    relative(PROJECT, stack?.files[0] ?? ''),
    ...(stack?.project ? ['--compose'] : []),
  ]);
  return `No step below can restore data or run the checks yet: that needs a drill of your stored backup, and this project has none. Write it with \`${init} --from <address of the backup>\`, run it, and export this plan again.`;
}

function judgeStored(
  { failures }: Project,
  { drill, read }: StoredDrill,
  { status, last }: Result,
): string[] {
  const { word, reason } = standingOf(status);
  const filesOf = (stacks: typeof read.stacks): string =>
    stacks.flatMap(({ files }) => files.map((file) => relative(PROJECT, file))).join(', ');
  const [deployed, real] = [filesOf(failures[0].job.read.stacks), filesOf(read.stacks)];
  const isComparable = read.stacks.length > 0 && !read.stacks.some(({ backedUp }) => backedUp);
  return [
    ...(word === '' ? [] : [`The stored backup is not proven. ${reason}`]),
    ...(read.runbook
      ? [
          `${drill.name} restores with your runbook. Follow ${relative(PROJECT, read.runbook.file)} wherever a step restores data with \`swarm-drill restore\`.`,
        ]
      : []),
    ...(namesStacks(read.drill)
      ? []
      : [
          `The steps with \`--check-only\` need your compose files: add \`stack\` or \`compose\` to ${drill.name}. Until then, check the application by hand.`,
        ]),
    ...(last ? describeForecast(last) : []),
    ...failures[0].job.read.stacks.flatMap(({ name, files: [file] }) => {
      const own =
        read.knownStacks.find((one) => one.name === name) ??
        read.knownStacks.find(({ files }) => files[0] === file);
      return own && own.name !== name
        ? `The steps name ${name}, but in production it is called ${own.name}. Give it that name in the drill of the backup job, and run that again.`
        : [];
    }),
    ...(isComparable && deployed !== real
      ? [
          `Production has other compose files than the drill of the backup job. Wherever a step names ${deployed}, use ${real}.`,
        ]
      : []),
  ];
}

const describeForecast = (report: Report): string[] => [
  ...refusalsOf(report).map(({ subject, detail, fix = '' }) =>
    `A restore would refuse to start: ${subject}: ${detail}. ${fix}`.trim(),
  ),
  ...openGapsOf(report).map(({ subject }) => `A restore would skip ${subject}.`),
];
