// What report.mustache shows of one drill, in addition to the fields of its report.
import { identifyCheck, isOfKind } from '../../../model/released-words.ts';
import { isUnresolved, rankOf } from '../../check-status.ts';
import type { Report } from '../../schema.ts';
import { formatOthers } from '../../measure/side-by-side.ts';
import { buildAnswers } from '../answers-view.ts';
import { capitalize, formatInteger, formatTime, phaseLabel, pluralize } from '../format.ts';
import { signOfCheck, VERDICT_SIGNS } from '../verdict-view.ts';
import { groupBy } from '../../../support/backports/backports.ts';
import { buildAttachments } from './attachments-view.ts';
import { buildAvailability } from './availability-view.ts';
import { buildChanges } from './changes-view.ts';
import { buildFindings } from './findings-view.ts';
import { buildFigures } from './objectives-view.ts';
import { buildParts } from './parts-view.ts';
import { buildRecovery } from './recovery-view.ts';
import { buildRehearsal } from './rehearsal-view.ts';
import { buildRestore } from './restore-view.ts';
import { buildRunbook } from './runbook-view.ts';
import { buildWaterfall } from './timeline-view.ts';
import type { CheckResult } from '../../../model/check.ts';
import { buildProduction } from './production-view.ts';

export function buildDrillView(report: Report) {
  const { environment, topologies, topology, job } = report;
  const isProject = (report.stored ?? job)?.isProject === true;
  return {
    ...report,
    verdict: VERDICT_SIGNS[report.verdict],
    reason: capitalize(report.reason),
    swarm:
      !isProject && `${pluralize(topology.managers, 'manager')}, ${pluralize(topology.workers, 'worker')}`,
    commit: environment?.commit ?? 'unknown',
    answers: buildAnswers(report),
    production: buildProduction(report),
    findings: buildFindings(report),
    figures: buildFigures(report),
    ownBackup: report.stored && {
      ...report.stored,
      read: listRead(report),
      parts: buildParts(report),
      open: listOpen(report),
      changes: buildChanges(report),
      isUncompared:
        report.basis?.comparedWith !== 'production' &&
        !report.checks.some(({ comparison }) => comparison?.production),
    },
    job: job && { ...job, paused: job.pausedSeconds > 0 && formatTime(job.pausedSeconds) },
    recovery: buildRecovery(report),
    rehearsals: (report.runbooks ?? []).map((runbook, index) => buildRehearsal(runbook, index + 1)),
    restore: buildRestore(report),
    // The steps of a drill file load the data through the engine's API, so their commands would be incomplete.
    runbook: !job && report.stored?.restoreCommand === undefined ? buildRunbook(report) : null,
    runbookTitle: report.runbooks ? "The drill's commands" : 'Runbook',
    availability: buildAvailability(report),
    timeline: buildWaterfall(report),
    checks: buildChecks(report),
    attachments: report.attachments && buildAttachments(report.attachments),
    coverage: report.coverage.map((row) => ({
      ...row,
      count: row.count === null ? 'not counted' : formatInteger(row.count),
      checkedBy: row.checkedBy.join(', '),
      excluded: row.excluded.join('; '),
    })),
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

/** What no check of a stored backup looked at. */
const listOpen = ({ coverage, checks, basis }: Report) => [
  ...coverage
    .filter(({ checkedBy }) => checkedBy.length === 0)
    .map(({ object, reason }) => ({ what: object, why: reason })),
  ...checks
    .filter((check) => isOfKind(check, 'needs-data'))
    .flatMap(({ excluded }) => excluded)
    .map(({ what }) => ({ what, why: 'it says nothing about the backup' })),
  ...checks
    .filter((check) => isOfKind(check, 'services-run') && isUnresolved(check))
    .map(({ detail }) => ({ what: 'services that do not run', why: detail })),
  ...checks
    .filter((check) => isOfKind(check, 'services-asked') && isUnresolved(check))
    .map(({ detail }) => ({ what: 'services that nothing asked', why: detail })),
  ...checks
    .filter((check) => isOfKind(check, 'has-all') && check.result === 'unproven')
    .filter(
      ({ subject }) =>
        !basis?.subjects?.some((one) => one.name === subject && one.comparedWith === 'production'),
    )
    .map((check) => ({ what: `contents of ${identifyCheck(check).subject}`, why: check.detail })),
];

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
      excluded: check.excluded.map(({ what, count }) => `${what} (${formatInteger(count)})`).join('; '),
    }));

/** Counts the tasks of each service: `ledger_app × 2`. */
const describeNode = (node: Report['topologies']['before'][number]) => ({
  ...node,
  engine: node.engine ?? '',
  isDown: node.state !== 'ready',
  labels: Object.entries(node.labels).map(([key, value]) => `${key}=${value}`),
  tasks: [...groupBy(node.tasks, (task) => task)].map(([name, { length }]) =>
    length > 1 ? `${name} × ${length}` : name,
  ),
});

/** Says with how many others the drill shared its machine, for every time on the page. */
function describeOtherDrills({ sideBySide }: Report): string {
  if (!sideBySide) return 'not known';
  const { most, duringRecovery, intervals } = sideBySide;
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
