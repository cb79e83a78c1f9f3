// The first screen of a drill, below its verdict: which backup, the times against their objectives, the data, and what needs attention.
import { listObjectives } from '../../../../drill/verdict/verdict.ts';
import { formatRpa } from '../../../../drill/writes/data-loss.ts';
import type { CheckKind } from '../../../../model/check-kinds.ts';
import type { PartFact } from '../../../../model/part.ts';
import { formatSeconds } from '../../../../support/clock.ts';
import { usesFixtures } from '../../fixtures.ts';
import { isPartialLoss, restoredNothing } from '../../job-failure.ts';
import type { Report } from '../../schema.ts';
import { adviseOn, adviseOnRemovedNodes } from '../advice.ts';
import {
  capitalize,
  formatInteger,
  formatMinute,
  formatObjective,
  formatTime,
  NOT_MEASURED,
  pluralize,
} from '../format.ts';
import { isOfKind } from '../../../../model/check.ts';
import { basisOf } from '../../../../formats/journal/upgrade.ts';
import { describeOwnBackup, listSources } from './backup-view.ts';
import { listData } from './data-view.ts';
import {
  listFailures,
  listJobNotices,
  listUnchecked,
  listUnproven,
  listWarnings,
  type Notice,
} from './notices-view.ts';
import { isAgeInDoubt } from './objectives-view.ts';

interface Fact {
  readonly label: string;
  readonly value: string;
  readonly notes: readonly string[];
  /** How to read the value. The terminal gives each a line of its own. */
  readonly caveats?: readonly string[];
  readonly isMissed?: boolean;
}

/** The others are folded. */
const SHOWN = { rows: 8, notices: 4, sources: 3 };

export function buildSummary(report: Report) {
  const rows = listData(report);
  // Data that has survived the failure was not restored.
  const found = isPartialLoss(report.job?.disaster) ? 'found' : 'restored';
  const columns = {
    found: capitalize(found),
    foundLabel: found,
    hasNewest: rows.some(({ newest }) => newest !== ''),
    hasTrend: rows.some(({ trend }) => trend !== null),
  };
  const [first, rest] = [rows.slice(0, SHOWN.rows), rows.slice(SHOWN.rows)];
  const lists: readonly (readonly [heading: string, tone: string, Notice[]])[] = [
    ['Failures', 'bad', listFailures(report)],
    ['Job errors', 'bad', listJobNotices(report)],
    ['Not proven', 'open', listUnproven(report)],
    ['Warnings', 'open', listWarnings(report)],
    ['Not checked', 'neutral', listUnchecked(report)],
  ];
  return {
    next: [adviseOn(report), adviseOnRemovedNodes(report)].filter(Boolean).join(' '),
    facts: listFacts(report),
    data: first.length > 0 && { ...columns, rows: first, label: `${columns.found} data` },
    moreData: rest.length > 0 && {
      ...columns,
      rows: rest,
      label: `${rest.length} more databases and volumes`,
    },
    noData: rows.length === 0 && report.verdict !== 'recovered',
    lists: lists
      .filter(([, , notices]) => notices.length > 0)
      .map(([heading, tone, notices]) => {
        const all = notices.map(({ text, next = '' }) => ({ text, next, hasNext: next !== '' }));
        return { heading, tone, notices: all.slice(0, SHOWN.notices), more: all.slice(SHOWN.notices) };
      }),
  };
}

export const listFacts = (
  report: Report,
): readonly [backup: Fact, recovery: Fact, age: Fact, basis: Fact] => [
  describeBackup(report),
  describeRecovery(report),
  describeAge(report),
  describeComparison(report),
];

function describeBackup(report: Report): Fact {
  const [newest, ...others] = listSources(report);
  if (!newest) {
    const { value, note } = describeOwnBackup(report);
    return { label: 'Backup', value, notes: [note] };
  }
  const more = others.length - (SHOWN.sources - 1);
  return {
    label: report.stored?.earlier === undefined ? 'Backup' : 'Backup (not the newest)',
    value: newest.id ?? formatMinute(newest.takenAt),
    notes: [
      // A TypeScript drill records the time of the data, which may differ from that of the snapshot.
      ...(newest.id === undefined
        ? []
        : [`${report.stored ? '' : 'with data dated '}${formatMinute(newest.takenAt)}`]),
      newest.repository,
      ...others
        .slice(0, SHOWN.sources - 1)
        .map(({ id, repository, takenAt }) => `and ${id ?? repository}, ${formatMinute(takenAt)}`),
      ...(more > 0 ? [`and ${more} more`] : []),
    ],
  };
}

function againstObjective(report: Report, name: 'RTO' | 'RPO'): Pick<Fact, 'notes' | 'isMissed'> {
  const { objectives, drillObjectives: own = objectives } = report;
  const field = name === 'RTO' ? 'rtoSeconds' : 'rpoSeconds';
  const set = listObjectives(report).find(({ objective }) => objective === name);
  if (!set) return { notes: [`no objective (${name}) is set`] };
  const isPartial = name === 'RTO' && (report.stored?.parts ?? []).some(({ estimate }) => estimate);
  const met = isPartial ? ': met by this partial restore' : ': met';
  const isInDoubt = name === 'RPO' && isAgeInDoubt(report);
  const state = set.measured === null ? '' : set.isMissed ? ': missed' : isInDoubt ? ': not proven' : met;
  return {
    notes: [`objective (${name}) ${formatObjective(objectives[field], own[field])}${state}`],
    isMissed: set.isMissed,
  };
}

function describeRecovery(report: Report): Fact {
  const { rtaSeconds } = report.actual;
  const { notes, ...state } = againstObjective(report, 'RTO');
  return {
    label: 'Recovery time',
    value: formatTime(rtaSeconds),
    caveats:
      rtaSeconds === null
        ? explainUnmeasured(report)
        : (report.stored?.parts ?? []).flatMap((part) => describePartial(part, report)),
    notes: [...(rtaSeconds !== null && usesFixtures(report) ? ['with fixtures'] : []), ...notes],
    ...state,
  };
}

function explainUnmeasured({ verdict, marks, checks }: Report): string[] {
  if (verdict === 'recovered' || marks.disaster === null) return [];
  const hasKind = (kind: CheckKind): boolean => checks.some((check) => isOfKind(check, kind));
  // With a manifest and no expectation, a recovery ends when the services run.
  const reason =
    hasKind('something-expected') && !hasKind('matches-production')
      ? 'this drill has no expectations'
      : 'this drill did not reach that point';
  return [`a recovery ends when the application gives the expected answers, and ${reason}`];
}

/** The estimate is for all files, including those that this run has copied. */
function describePartial({ of, estimate }: PartFact, { checks }: Report): string[] {
  if (!estimate) return [];
  const time = formatSeconds(estimate.seconds);
  const rest = estimate.isLowerBound
    ? `copying all of its files would take at least ${time}`
    : `copying the other files would add an estimated ${time} at most`;
  // With an RTO, a check has estimated the whole recovery.
  const whole = checks.find(({ kind }) => kind === 'whole-in-time');
  const measured = `this is the time for a partial restore of "${of}"`;
  // The list of failures has the estimate.
  return [whole?.result === 'fail' ? measured : `${measured}; ${whole?.detail ?? rest}`];
}

function describeAge(report: Report): Fact {
  const { notes, ...state } = againstObjective(report, 'RPO');
  const writes = describeLostWrites(report);
  return {
    label: 'Data age',
    value: formatRpa(report.actual, NOT_MEASURED),
    notes,
    caveats: [...(writes === undefined ? [] : [writes]), ...(hasOlderPart(report) ? [OF_OLDEST] : [])],
    ...state,
  };
}

const OF_OLDEST =
  'part of the data is older than the backup date above, for example an old dump in a new snapshot. The data age is that of the oldest part';

const HOUR = 3600;

/** Whether the data age would seem to contradict the time of the backup, as with an old dump in a new snapshot. */
function hasOlderPart(report: Report): boolean {
  const [newest] = listSources(report);
  if (!newest || !report.stored) return false;
  const age = (Date.parse(report.startedAt) - Date.parse(newest.takenAt)) / 1000;
  return (report.actual.rpaSeconds ?? 0) > age + HOUR;
}

/** Returns undefined if the drill wrote no markers, could not look for them, or learned nothing from them. */
function describeLostWrites(report: Report): string | undefined {
  const { lostWrites, lostBeforeBackup, acknowledgedWrites } = report.actual;
  if (lostWrites === null) return undefined;
  if (lostWrites === 0)
    return `the drill wrote ${pluralize(acknowledgedWrites, 'marker')}, and none was lost`;
  // A backup from before the drill cannot contain any of them.
  if (lostBeforeBackup === 0 && listSources(report).length > 0) return undefined;
  // After a partial loss, only a green drill shows that the lost writes were those of the restored data.
  const isOfRestore =
    !isPartialLoss(report.job?.disaster) || (report.verdict === 'recovered' && !restoredNothing(report));
  return lostBeforeBackup === 0 && isOfRestore
    ? `${pluralize(lostWrites, 'marker')} written after the backup ${lostWrites === 1 ? 'was' : 'were'} not restored${againstObjective(report, 'RPO').isMissed ? '' : ', as expected'}`
    : `${formatInteger(lostWrites)} of ${pluralize(acknowledgedWrites, 'marker')} lost`;
}

const BASIS_NOTES = {
  fixtures: 'test data that the drill wrote',
  production: 'counted when the backup was made',
  'earlier-backups': 'not with production',
  nothing: 'neither production nor earlier backups',
};

function describeComparison(report: Report): Fact {
  const { comparedWith, isPartial, except } = basisOf(report);
  return {
    label: 'Compared with',
    value: capitalize(comparedWith.replace('-', ' ')),
    notes: [isPartial ? `except ${except?.join(', ')}` : BASIS_NOTES[comparedWith]],
  };
}
