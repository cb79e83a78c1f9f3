// The table "failure by recovery time": a group for each kind of failure, a row with a bar for each drill.
import { labelOfFailure } from '../../../../drill/failure-class.ts';
import { formatRpa } from '../../../../drill/writes/data-loss.ts';
import { VERDICTS } from '../../../../drill/verdict/verdict.ts';
import type { FailureClass, FailureRow } from '../../schema.ts';
import { formatOthers } from '../../measure/side-by-side.ts';
import {
  capitalize,
  cssPercent,
  formatInteger,
  formatObjective,
  formatShare,
  formatTime,
  pluralize,
} from '../format.ts';
import { VERDICT_SIGNS } from '../verdict-view.ts';
import { groupBy } from '../../../../support/backports/backports.ts';

/** Shorter than `not measured`: the columns of the table are narrow. */
const NONE = '–';

/** @param root the way from the page to the run's directory: empty, or `../` */
export function buildFailureTable(classes: readonly FailureClass[], root: string) {
  const rows = classes.flatMap((one) => one.rows);
  const times = rows.flatMap((row) => [row.rtaSeconds, row.rtoSeconds, row.provenSeconds].map(Number));
  const scale = Math.max(0, ...times) * 1.02;
  return {
    groups: classes.map(({ failure, page, rows: own }) => ({
      failure: capitalize(labelOfFailure(failure)),
      page: `${root}${page}`,
      isSingle: own.length === 1,
      drills: pluralize(own.length, 'drill'),
      rows: own.map((row) =>
        buildRow(row, own.length === 1 ? labelOfFailure(failure) : row.title, root, scale),
      ),
    })),
    unproven: listUnproven(rows, root),
    verdicts: VERDICTS.map((verdict) => ({ value: verdict, word: VERDICT_SIGNS[verdict].word })),
    count: pluralize(rows.length, 'drill'),
  };
}

/** @param name what fails where the row is the only one of its group, else the title of the drill */
function buildRow(row: FailureRow, name: string, root: string, scale: number) {
  const { rtaSeconds: rta, provenSeconds: proven, rtoSeconds: rto, dominant } = row;
  return {
    ...row,
    ...VERDICT_SIGNS[row.verdict],
    checks: { ...row.checks, unproven: row.checks.unproven - (row.checks.notChecked ?? 0) },
    words: [...row.tags, ...row.methods].join(' '),
    name: capitalize(name),
    title: name !== row.title && row.title,
    link: linkTo(row.drill, root),
    reason: row.verdict !== 'recovered' && row.reason,
    rta: formatTime(rta),
    measured: rta !== null,
    length: rta !== null && cssPercent(rta, scale),
    until: proven !== null && cssPercent(proven, scale),
    mark: rto !== null && cssPercent(rto, scale),
    rto: rto !== null && formatObjective(rto),
    others: row.othersDuringRecovery && `next to ${formatOthers(row.othersDuringRecovery)}`,
    proven: proven === null ? NONE : formatTime(proven),
    rpa: formatRpa(row, NONE),
    lost: row.lostWrites === null ? NONE : formatInteger(row.lostWrites),
    written: row.lostWrites !== null && formatInteger(row.acknowledgedWrites),
    gap:
      row.longestGapSeconds === null
        ? NONE
        : `${row.gapIsLowerBound ? '≥ ' : ''}${formatTime(row.longestGapSeconds)}`,
    dominant: dominant && { ...dominant, share: formatShare(dominant.seconds, rta ?? 0) },
  };
}

const linkTo = (drill: string, root: string): string => `${root}${encodeURIComponent(drill)}/report.html`;

/** Lists what could not be tested, each check and reason once, with its drills. */
function listUnproven(rows: readonly FailureRow[], root: string) {
  const all = rows.flatMap(({ drill, unproven }) =>
    unproven.map((one) => ({ ...one, drill, link: linkTo(drill, root) })),
  );
  return [...groupBy(all, ({ check, reason }) => `${check}\0${reason}`).values()].map((drills) => ({
    ...drills[0],
    drills,
  }));
}

/** What failure-class.mustache shows: the drills of one kind of failure, by method and by version of the engine. */
export function buildFailureView(one: FailureClass, run: string) {
  const engineOf = ({ engine }: FailureRow): string => engine || 'unknown';
  const engines = [...new Set(one.rows.map(engineOf))].sort();
  const byMethod = groupBy(one.rows, ({ method }) => method || 'no backup method');
  return {
    ...buildFailureTable([one], '../'),
    failure: labelOfFailure(one.failure),
    run,
    engines,
    methods: [...byMethod].map(([method, rows]) => ({
      method,
      cells: engines.map((engine) => ({
        drills: rows
          .filter((row) => engineOf(row) === engine)
          .map((row) => ({
            ...VERDICT_SIGNS[row.verdict],
            link: linkTo(row.drill, '../'),
            rta: formatTime(row.rtaSeconds),
          })),
      })),
    })),
  };
}
