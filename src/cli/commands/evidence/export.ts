// swarm-drill export: writes the evidence of a run, or of a period, in a format that other programs and people read.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Command, Option } from 'commander';
import { exportCycloneDx } from '../../../records/evidence/export/cyclonedx.ts';
import { exportOscal } from '../../../records/evidence/export/oscal.ts';
import { renderPeriodPage } from '../../../records/evidence/export/period-page.ts';
import { readPeriod } from '../../../records/evidence/export/period.ts';
import { renderRunPage } from '../../../records/evidence/export/run-page.ts';
import { gatherReports } from '../../../records/evidence/export/reports.ts';
import { readRunView, type RunView } from '../../../records/evidence/export/view.ts';
import { LEDGER_FILE } from '../../../records/evidence/format/files.ts';
import { updateHistory } from '../../../records/nights/overview/update.ts';
import { utcNow } from '../../../support/clock.ts';
import { count } from '../../../support/count.ts';
import { usage } from '../../../support/errors.ts';
import { asReachedHere } from '../../../support/project.ts';
import { ledgerBranchOption, parseDate, parseTime } from '../options.ts';

const FORMATS: Readonly<Record<string, (view: RunView) => string>> = {
  oscal: exportOscal,
  cyclonedx: exportCycloneDx,
  page: renderRunPage,
};
/** Joins whole runs. Every other format describes one run. */
const REPORTS = 'reports';
/** Describes a project, by the latest run of each drill. */
const PLAN = 'plan';

const examples = `
Examples:
  swarm-drill export reports --format plan --output recovery-plan.html
                     what to type for which failure; a name that ends with .md gives Markdown
  swarm-drill export reports/latest --format page --output run.html
  swarm-drill export reports --format page --from 2026-07-01 --to 2026-09-30 --output period.html
  swarm-drill export downloads --format reports --ledger-branch swarm-drill-ledger --output evidence
                     the artifacts of CI jobs and the ledger of their branch, in one folder for an auditor`;

interface Options {
  readonly format: string;
  readonly output?: string;
  readonly project?: string;
  readonly from?: string;
  readonly to?: string;
  readonly at?: string;
  readonly ledgerBranch?: string;
}

export const exportSubcommand = new Command('export')
  .description(
    'export the recovery plan, or evidence for auditors as a printable page or for compliance tools (OSCAL, CycloneDX); can also collect all CI runs in one directory',
  )
  .argument(
    '<directory...>',
    'run directory, e.g. reports/latest; with --format plan, or --from and --to: the reports directory; with --format reports: directories of downloaded CI artifacts',
  )
  .addOption(
    new Option('--format <format>', 'output format')
      .choices([PLAN, ...Object.keys(FORMATS), REPORTS])
      .makeOptionMandatory(),
  )
  .option('--project <name>', 'with --format plan: the stack or Compose project (default: the only one)')
  .option('--from <date>', 'first day of a period, e.g. 2026-07-01; only with --format page', parseDate)
  .option('--to <date>', 'last day of a period, e.g. 2026-09-30', parseDate)
  .option(
    '--at <UTC>',
    'with --format plan, or --from and --to: check for overdue runs up to this time (default: now)',
    parseTime,
  )
  .addOption(ledgerBranchOption())
  .option(
    '--output <path>',
    'output file (default: standard output); with --format reports: output directory (required)',
  )
  .addHelpText('after', examples)
  .action(async (directories: string[], options: Options) => {
    if (options.project !== undefined && options.format !== PLAN)
      throw usage('--project works only with --format plan', 'Omit --project.');
    if (options.format === REPORTS) return exportReports(directories, options);
    const [directory = '', ...others] = directories;
    if (others.length > 0)
      throw usage(
        `expected one directory, got ${directories.length}`,
        'Pass only one directory. To export several runs, repeat the command for each run.',
      );
    const isPlan = options.format === PLAN && options.from === undefined && options.to === undefined;
    const text = await (isPlan ? renderPlan : render)(directory, options);
    if (options.output === undefined) process.stdout.write(text);
    else await writeFile(options.output, text);
  });

async function exportReports(
  directories: readonly string[],
  { output, ledgerBranch: branch }: Options,
): Promise<void> {
  if (output === undefined || branch === undefined)
    throw usage(
      `--format reports needs ${output !== undefined ? '--ledger-branch' : branch !== undefined ? '--output' : 'both --output and --ledger-branch'}`,
      `This export builds one reports directory from the downloaded artifacts of CI runs, and reads the list of those runs from a Git branch.${output === undefined ? ' Pass --output with the directory to write to.' : ''}${branch === undefined ? ' Pass the name of that branch with --ledger-branch, e.g. swarm-drill-ledger.' : ''}`,
    );
  const { here, absent, unsealed, unknown } = await gatherReports(directories, output, {
    branch,
    repository: process.cwd(),
  });
  await updateHistory({ reports: output });
  console.log(`${output}: ${count(here.length, 'run')} with the ledger of ${branch}`);
  if (absent.length > 0) console.log(`not downloaded, or gone: ${absent.join(', ')}`);
  for (const name of unsealed)
    console.log(
      asReachedHere(
        `${name} was killed: seal it with \`swarm-drill report ${join(output, name)} --signing-key <file>\``,
      ),
    );
  if (unknown.length > 0)
    console.log(
      `skipped, because these runs were never pushed to the ledger branch: ${unknown.join(', ')}\nwhat to do: Explain the missing runs under \`pauses\` in evidence.yml.`,
    );
}

/** Only the plan loads the drills, which takes longer than any other export. */
async function renderPlan(
  reports: string,
  { project, output = '', at = utcNow() }: Options,
): Promise<string> {
  const [{ findDrills }, { buildPlan }, { renderPlanMarkdown, renderPlanPage }] = await Promise.all([
    import('../../../runner/select/drill-files.ts'),
    import('../../../operations/plan/plan.ts'),
    import('../../../operations/plan/render.ts'),
  ]);
  const plan = await buildPlan(await findDrills([]), { reports, project, now: at });
  return (/\.(md|markdown)$/i.test(output) ? renderPlanMarkdown : renderPlanPage)(plan);
}

async function render(directory: string, { format, from, to, at }: Options): Promise<string> {
  if (from === undefined && to === undefined) {
    if (at !== undefined)
      throw usage(
        '--at works only together with --from and --to',
        'Omit --at. The export of a single run does not use this option.',
      );
    if (existsSync(join(directory, LEDGER_FILE)))
      throw usage(
        `${directory}: expected one run, got a directory of runs`,
        'Pass the directory of one run, e.g. reports/latest. To export a period instead, pass `--format page --from <first day> --to <last day>`.',
      );
    return FORMATS[format]?.(await readRunView(directory)) ?? '';
  }
  if (from === undefined || to === undefined)
    throw usage(
      `expected both --from and --to, got only --${from === undefined ? 'to' : 'from'}`,
      'Pass the first day of the period with --from, and the last day with --to.',
    );
  if (format !== 'page')
    throw usage(
      `--from and --to work only with --format page, not with --format ${format}`,
      'Use --format page for a period. For OSCAL or CycloneDX, omit --from and --to, and export each run separately.',
    );
  return renderPeriodPage(await readPeriod(directory, from, to, at));
}
