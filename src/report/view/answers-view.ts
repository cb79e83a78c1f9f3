// The first screen of a drill, below its verdict: how long a recovery takes, what is missing, what to do next, and each check with its mark.
import { describeEstimate, describeShare } from '../../drill/describe-part.ts';
import { listObjectives } from '../../drill/verdict/verdict.ts';
import { formatRpa } from '../../drill/writes/data-loss.ts';
import { rankOf } from '../check-status.ts';
import type { Report } from '../schema.ts';
import { adviseOn } from './advice.ts';
import { refusalsOf } from './drill/restore-view.ts';
import { formatInteger, formatObjective, formatTime, pluralize } from './format.ts';
import { signOfCheck } from './verdict-view.ts';
import { describeGrounds } from './drill/production-view.ts';
import { isAboutProduction } from './drill/findings-view.ts';

/** More would push the advice off the screen of a phone. */
const SHOWN_LOSSES = 3;
const SHOWN_CHECKS = 24;

export function buildAnswers(report: Report) {
  const checks = report.checks.toSorted((a, b) => rankOf(a) - rankOf(b));
  const grounds = describeGrounds(report).join(' ');
  return {
    refusals: refusalsOf(report),
    time: describeTime(report),
    missing: describeMissing(report),
    next: adviseOn(report),
    grounds,
    hasGrounds: grounds !== '',
    marks: checks
      .slice(0, SHOWN_CHECKS)
      .map((check) => ({ name: check.name, isPassed: check.result === 'pass', ...signOfCheck(check) })),
    moreMarks: checks.length > SHOWN_CHECKS && pluralize(checks.length - SHOWN_CHECKS, 'more check'),
  };
}

function describeTime(report: Report) {
  const { actual, checks, objectives, stored, verdict } = report;
  if (actual.rtaSeconds === null)
    return {
      value: 'Not known',
      tone: '',
      note:
        verdict === 'not-recovered'
          ? 'The application did not come back as expected.'
          : 'The drill did not get so far.',
    };
  const rto = listObjectives(report).find(({ objective }) => objective === 'RTO');
  const allowed = rto ? `, of ${formatObjective(objectives.rtoSeconds)} allowed` : '';
  const failed = checks.some(({ result }) => result === 'fail') ? ' But a check has failed.' : '';
  const parts = (stored?.parts ?? []).flatMap((part) =>
    part.estimate
      ? ` That is with a part of ${part.of}: all of it would take ${describeEstimate(part)}.`
      : [],
  );
  return {
    value: formatTime(actual.rtaSeconds),
    tone: rto?.isMissed ? 'bad' : '',
    note: `From ${stored ? 'an empty machine' : 'the disaster'} to the first answer${allowed}.${failed}${parts.join('')}`,
  };
}

function describeMissing({ checks, actual, verdict, stored, job, failure }: Report) {
  const failed = checks.filter(({ result }) => result === 'fail');
  // What a comparison has found says more than the expectation that fails for it.
  const losses = failed
    .toSorted((a, b) => Number(Boolean(b.comparison)) - Number(Boolean(a.comparison)))
    .sort((a, b) => Number(isAboutProduction(b)) - Number(isAboutProduction(a)))
    .flatMap(({ name, detail, differences }) =>
      (stored ?? job) && differences.length > 0 ? differences : `${name}: ${detail}`,
    );
  const halved = describeHalved(checks);
  if (losses.length > 0) {
    const more = losses.length > SHOWN_LOSSES ? [`And ${losses.length - SHOWN_LOSSES} more.`] : [];
    return {
      value: '',
      tone: 'bad',
      losses: losses.slice(0, SHOWN_LOSSES),
      note: [...more, ...halved].join(' '),
    };
  }
  if (verdict === 'inconclusive' || failure) {
    const open = checks.find(({ result, required }) => result === 'unproven' && required);
    const note = open && !failure ? `Open: ${open.detail}` : 'The drill stopped before it could look.';
    return { value: 'Not known', tone: '', note };
  }
  const { lostWrites, acknowledgedWrites } = actual;
  if (job && actual.lostBeforeBackup === 0)
    return {
      value: 'No loss was found',
      tone: '',
      note: 'Compared with the fixtures. The lost writes were made after the backup, on purpose.',
    };
  if (lostWrites)
    return {
      value: pluralize(lostWrites, 'write'),
      tone: '',
      note: [
        `Of ${formatInteger(acknowledgedWrites)}, from the last ${formatRpa(actual, '')} before the disaster.`,
        ...describeRemarks(checks),
      ].join(' '),
    };
  const age =
    stored && actual.rpaSeconds !== null
      ? [`The backup is ${formatRpa(actual, '')} old: what came later is not in it.`]
      : [];
  const shares = (stored?.parts ?? []).map((part) => `Of ${part.of}, ${describeShare(part)}.`);
  return {
    value: 'No loss was found',
    tone: '',
    note: [...halved, ...age, ...shares, ...describeRemarks(checks)].join(' '),
  };
}

/** A comparison passes where the earlier backups are too few, or too uneven, to tell a loss. A person may know better. */
function describeHalved(checks: Report['checks']): string[] {
  const [first, ...others] = checks
    .flatMap(({ comparison }) => comparison?.changes ?? [])
    .filter(({ isHalved }) => isHalved);
  if (!first) return [];
  const more = others.length > 0 ? ` (and ${others.length} more)` : '';
  return [`Look at ${first.text}${more}. The earlier backups can't tell whether that is usual.`];
}

/** What the checks of the application have counted, and what decides nothing. */
function describeRemarks(checks: Report['checks']): string[] {
  const remarks = checks.flatMap(({ findings = [] }) => findings).filter(({ is }) => is === 'remark');
  if (remarks.length === 0) return [];
  const more = remarks.length > SHOWN_LOSSES ? `; and ${remarks.length - SHOWN_LOSSES} more` : '';
  return [
    `Also seen: ${remarks
      .slice(0, SHOWN_LOSSES)
      .map(({ text }) => text)
      .join('; ')}${more}.`,
  ];
}
