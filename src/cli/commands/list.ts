// swarm-drill list: lists the drills, from their plans, with what each did when it last ran.
import { relative } from 'node:path';
import { Command } from 'commander';
import { listDrillFiles } from '../../drill/file-name.ts';
import { recordObjectives } from '../../drill/events.ts';
import type { Drill } from '../../drill/plan.ts';
import { readLastResults } from '../../records/history/drill-history.ts';
import type { Occurrence } from '../../records/history/past-run.ts';
import { formatObjective, formatTime } from '../../pipeline/report/view/format.ts';
import { reasonOf } from '../../support/errors.ts';
import { DEFAULT_REPORTS, PROJECT } from '../../support/project.ts';
import { EXIT, reportError } from '../../terminal/exit-codes.ts';
import { findDrills } from '../../runner/select/drill-files.ts';
import { tagsOf } from '../../runner/select/selection.ts';
import { formatTable } from '../../terminal/table.ts';
import { jsonOption } from './options.ts';

export const listSubcommand = new Command('list')
  .description('list the drills with their tags, topology, objectives and last result')
  .option('--reports <directory>', 'directory of the reports', DEFAULT_REPORTS)
  .addOption(jsonOption('the list'))
  .action(async ({ json, reports }: { readonly json?: true; readonly reports: string }) => {
    const files = listDrillFiles(PROJECT);
    const drills = json && files.length === 0 ? [] : await findDrills(files.map(({ file }) => file).sort());
    const history = await readLastResults(reports);
    const rows = drills.map((drill) => describeDrill(drill, history.get(drill.name)));
    console.log(json ? JSON.stringify(rows, undefined, 2) : formatTable(tabulate(rows)));
    for (const { mistake, file } of drills) {
      if (!mistake) continue;
      console.error(`\nThe drill in ${relative(process.cwd(), file)} cannot start:`);
      process.exitCode = reportError(mistake) && EXIT.inconclusive;
    }
  });

type Row = ReturnType<typeof describeDrill>;

function describeDrill(drill: Drill, past: Occurrence | undefined) {
  const { name, title, file, plan, mistake } = drill;
  const { topology, objectives, runsAlone = null } = plan;
  return {
    name,
    title,
    tags: tagsOf(drill),
    topology,
    objectives: recordObjectives(objectives),
    runsAlone,
    last: past
      ? {
          startedAt: past.run.startedAt,
          verdict: past.result.verdict,
          totalSeconds: past.result.total,
          rtaSeconds: past.result.rta,
          othersDuringRecovery: past.result.others,
        }
      : null,
    file: relative(process.cwd(), file),
    ...(mistake && { mistake: reasonOf(mistake) }),
  };
}

const HEAD = ['drill', 'title', 'tags', 'managers', 'workers', 'RTO', 'RPO', 'last run', 'file'];

const tabulate = (rows: readonly Row[]): string[][] => [
  HEAD,
  ...rows.map(({ name, title, tags, topology, objectives, last, file }) => [
    name,
    title,
    tags.join(' '),
    String(topology.managers),
    String(topology.workers),
    formatObjective(objectives.rtoSeconds),
    formatObjective(objectives.rpoSeconds),
    last ? `${last.verdict} (took ${formatTime(last.totalSeconds)})` : 'never',
    file,
  ]),
];
