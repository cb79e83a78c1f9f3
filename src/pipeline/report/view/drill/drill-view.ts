// What report.mustache shows of one drill, in addition to the fields of its report.
import { countStatus, countSuffix, isOfLab, rankOf } from '../../check-status.ts';
import { isPartialLoss } from '../../job-failure.ts';
import type { Report } from '../../schema.ts';
import { formatOthers } from '../../measure/side-by-side.ts';
import { capitalize, formatInteger, formatTime, phaseLabel, pluralize } from '../format.ts';
import { listSkipped } from '../skipped-view.ts';
import { signOfCheck, VERDICT_SIGNS } from '../verdict-view.ts';
import { buildAttachments } from './attachments-view.ts';
import { buildAvailability } from './availability-view.ts';
import { buildChanges } from './changes-view.ts';
import { buildFindings } from './findings-view.ts';
import { buildJobOutput } from './job-output-view.ts';
import { buildFigures } from './objectives-view.ts';
import { buildParts } from './parts-view.ts';
import { buildProcedure } from './procedure-view.ts';
import { buildRecovery } from './recovery-view.ts';
import { buildRehearsal } from './rehearsal-view.ts';
import { buildRestore } from './restore-view.ts';
import { buildRunbook } from './runbook-view.ts';
import { buildSteps } from './steps-view.ts';
import { buildSummary } from './summary-view.ts';
import { buildWaterfall } from './timeline-view.ts';
import type { CheckResult } from '../../../../model/check.ts';
import { briefReason } from './problems.ts';
import { buildUpgrade } from './upgrade-view.ts';
import { buildProduction } from './production-view.ts';

export function buildDrillView(report: Report) {
  const { environment, topologies, topology, job } = report;
  const procedure = buildProcedure(report);
  const isProject = (report.stored ?? job)?.isProject === true;
  return {
    ...report,
    verdict: VERDICT_SIGNS[report.verdict],
    reason: capitalize(briefReason(report)),
    swarm:
      !isProject && `${pluralize(topology.managers, 'manager')}, ${pluralize(topology.workers, 'worker')}`,
    commit: environment?.commit ?? 'unknown',
    summary: buildSummary(report),
    ownSteps: buildSteps(report),
    production: buildProduction(report),
    upgrade: buildUpgrade(report),
    findings: buildFindings(report),
    figures: buildFigures(report),
    ownBackup: report.stored && {
      ...report.stored,
      read: listRead(report),
      parts: buildParts(report),
      changes: buildChanges(report),
    },
    job: job && { ...job, paused: job.pausedSeconds > 0 && formatTime(job.pausedSeconds) },
    jobOutput: buildJobOutput(report),
    recovery: buildRecovery(report),
    rehearsals: (report.runbooks ?? []).map((runbook, index) => buildRehearsal(runbook, index + 1)),
    restore: buildRestore(report),
    // The steps of a drill file load the data through the engine's API, so their commands would be incomplete.
    runbook: !job && report.stored?.restoreCommand === undefined ? buildRunbook(report) : null,
    recoveryCommands: job && !procedure && job.disaster && buildRunbook(report),
    procedure,
    skipped: listSkipped([{ ...job?.disaster, file: report.file }]),
    isPartialLoss: isPartialLoss(job?.disaster),
    runbookTitle: report.runbooks ? "The drill's commands" : 'Runbook',
    availability: buildAvailability(report),
    timeline: buildWaterfall(report),
    ...groupChecks(report),
    attachments: report.attachments && buildAttachments(report.attachments),
    coverage: report.coverage.map((row) => ({
      ...row,
      count: row.count === null ? 'not counted' : formatInteger(row.count),
      checkedBy: row.checkedBy.join(', '),
      excluded: row.excluded.join('; '),
    })),
    methodLimits: [...Map.groupBy(report.artifacts, ({ method }) => method)]
      .map(([method, own]) => ({ method, limits: [...new Set(own.flatMap(({ limits }) => limits))] }))
      .filter(({ limits }) => limits.length > 0),
    proof: report.disaster.map((row) => ({ ...row, same: row.after === row.before })),
    swarms: [
      { when: 'Before', nodes: topologies.before.map(describeNode) },
      { when: 'After', nodes: topologies.after.map(describeNode) },
    ].filter(({ nodes }) => !isProject && nodes.length > 0),
    otherDrills: describeOtherDrills(report),
    cleanup: buildCleanup(report),
    logs: report.logs.toSorted((a, b) => a.node.localeCompare(b.node, 'en', { numeric: true })),
    failedPhase: report.failure && phaseLabel(report.failure.phase),
    damaged: report.damagedLines > 0 && pluralize(report.damagedLines, 'line'),
  };
}

/** What a drill of a stored backup read: the name of an artifact is `<data>: <path>`. */
const listRead = ({ artifacts, stored }: Report) =>
  artifacts.map((artifact) => {
    const [part = '', path = ''] = artifact.name.split(/: ([^]*)/);
    const changedAt = stored?.newestFiles?.find(({ of }) => of === part)?.changedAt ?? artifact.createdAt;
    return { ...artifact, part, path, changedAt };
  });

function groupChecks({ checks, cleanup, job }: Report) {
  const [own, ofLab] = [checks.filter((check) => !isOfLab(check)), checks.filter(isOfLab)];
  const others = (['unproven', 'not checked'] as const).map((status) => countSuffix(own, status)).join('');
  const failed = countStatus(own, 'fail');
  return {
    checkCounts: `${failed > 0 ? `${failed} failed, ` : ''}${countStatus(own, 'pass')} passed${others}`,
    hasOpenChecks: failed > 0,
    hasLabProblem:
      countStatus(ofLab, 'fail') > 0 ||
      (cleanup?.leaked.length ?? 0) > 0 ||
      cleanup?.shellCommand !== undefined,
    ownChecks: {
      id: 'checks',
      heading: `Checks of the ${isPartialLoss(job?.disaster) ? 'data after the recovery' : 'restored data'}`,
      lead: '',
      checks: buildChecks({ checks: own }),
    },
    labChecks: ofLab.length > 0 && {
      id: 'lab-checks',
      heading: 'Checks of the lab',
      lead: "These checks show whether the drill itself worked correctly. They say nothing about your backups. In this table, the vault is the lab's own backup server, and a sentinel is a marker.",
      checks: buildChecks({ checks: ofLab }),
    },
  };
}

/** Sorts failures first, then unproven checks; required checks before the others. */
export const buildChecks = ({ checks }: { readonly checks: readonly CheckResult[] }) =>
  checks
    .toSorted((a, b) => rankOf(a) - rankOf(b) || Number(b.required) - Number(a.required))
    .map((check) => ({
      ...check,
      ...signOfCheck(check),
      // It describes the limits of a pass.
      doesNotProve: check.notChecked ? '' : check.doesNotProve,
      // Whatever fails counts: only what can't be made may be left open.
      required: check.required || check.result === 'fail',
      differs: check.mismatched > 0,
      codes: [...new Set(check.reasons?.map(({ code }) => code))].join(', '),
      excluded: check.excluded.map(({ what, count }) => `${what} (${formatInteger(count)})`).join('; '),
    }));

/** Counts the tasks of each service: `ledger_app × 2`. */
const describeNode = (node: Report['topologies']['before'][number]) => ({
  ...node,
  engine: node.engine ?? '',
  isDown: node.state !== 'ready',
  labels: Object.entries(node.labels).map(([key, value]) => `${key}=${value}`),
  tasks: [...Map.groupBy(node.tasks, (task) => task)].map(([name, { length }]) =>
    length > 1 ? `${name} × ${length}` : name,
  ),
});

/** Says with how many others the drill shared its machine, for every time on the page. */
function describeOtherDrills({ sideBySide }: Report): string {
  if (!sideBySide) return 'not known';
  const { most, duringRecovery, intervals, firstAttempt } = sideBySide;
  if (firstAttempt)
    return `none. The drill was repeated alone after a first attempt beside ${firstAttempt.others.join(', ')}: ${firstAttempt.reason}`;
  if (most === 0) return 'none';
  const names = [...new Set(intervals.flatMap(({ others }) => others))].sort();
  const recovery = duringRecovery === null ? '' : `; ${formatOthers(duringRecovery)} during the recovery`;
  return `up to ${most} at a time${recovery}: ${names.join(', ')}`;
}

function buildCleanup({ cleanup }: Report) {
  if (!cleanup) return null;
  const { before, after, leaked } = cleanup;
  const kinds = new Set([...Object.keys(before), ...Object.keys(after)]);
  return {
    ...cleanup,
    isClean: leaked.length === 0 && Object.keys(after).length > 0,
    rows: [...kinds].map((kind) => ({
      kind,
      before: before[kind] ?? 'not counted',
      after: after[kind] ?? 'not counted',
    })),
  };
}
