// Objectives and measurements, as figures and as gauges.
import { formatRpa } from '../../../../drill/writes/data-loss.ts';
import { listObjectives } from '../../../../drill/verdict/verdict.ts';
import { isOfKind } from '../../../../model/check.ts';
import { countStatus, countSuffix, formatPassed, isRequiredButUnproven } from '../../check-status.ts';
import type { Report } from '../../schema.ts';
import { formatGap } from './availability-view.ts';
import { cssPercent, formatInteger, formatObjective, formatTime, NOT_MEASURED } from '../format.ts';

/** Whether a dump may be much older than its date, so that nothing shows that the RPO is met. */
export const isAgeInDoubt = ({ checks }: Report): boolean =>
  checks.some((check) => isOfKind(check, 'dump-renewed') && isRequiredButUnproven(check));

export function buildFigures(report: Report) {
  const { objectives, drillObjectives: own = objectives, actual, availability, checks, stored } = report;
  const { rtoSeconds: rto, rpoSeconds: rpo } = objectives;
  const { rtaSeconds: rta, rpaSeconds: rpa, lostWrites, acknowledgedWrites } = actual;
  const missed = listObjectives(report).flatMap(({ objective, isMissed }) => (isMissed ? objective : []));
  const [failed, unproven] = [countStatus(checks, 'fail'), countStatus(checks, 'unproven')];
  return [
    {
      ...figure('Recovery time (RTA)', formatTime(rta), `RTO ${formatObjective(rto, own.rtoSeconds)}`),
      ...gauge(rta, rto, missed.includes('RTO')),
    },
    {
      ...figure(
        stored ? 'Age of the backup (RPA)' : 'Data loss window (RPA)',
        formatRpa(actual, NOT_MEASURED),
        `RPO ${formatObjective(rpo, own.rpoSeconds)}`,
      ),
      ...gauge(rpa, rpo, missed.includes('RPO')),
      ...(isAgeInDoubt(report) && !missed.includes('RPO') && { state: '' }),
    },
    !stored &&
      figure(
        'Lost writes',
        lostWrites === null ? NOT_MEASURED : formatInteger(lostWrites),
        `of ${formatInteger(acknowledgedWrites)} acknowledged${describeLoss(actual)}`,
      ),
    availability &&
      figure(
        'Longest unavailability',
        formatGap(availability),
        `${formatInteger(availability.failed)} of ${formatInteger(availability.attempts)} writes failed`,
      ),
    figure(
      'Time to the last check',
      formatTime(actual.provenSeconds),
      `from the ${stored ? 'empty lab' : 'disaster'}`,
    ),
    figure(
      'Checks passed',
      formatPassed(checks),
      `${failed} failed, ${unproven} unproven${countSuffix(checks, 'not checked')}`,
    ),
  ].filter((one) => one !== false && one !== null);
}

const figure = (label: string, value: string, note: string) => ({
  label,
  value,
  note,
  measured: value !== NOT_MEASURED,
  state: '',
  bar: null,
});

/** Returns the bar, and whether the objective was met: empty without an objective or a measurement. */
function gauge(measured: number | null, asked: number | null, isMissed: boolean) {
  const scale = Math.max(measured ?? 0, asked ?? 0) * 1.12;
  return {
    measured: measured !== null,
    state: measured === null || asked === null ? '' : isMissed ? 'missed' : 'met',
    bar: scale > 0 && {
      length: measured !== null && cssPercent(measured, scale),
      mark: asked !== null && cssPercent(asked, scale),
    },
  };
}

function describeLoss({ lostWrites, lostBeforeBackup }: Report['actual']): string {
  if (!lostWrites || lostBeforeBackup === null) return '';
  return lostBeforeBackup === 0
    ? ', all after the backup started'
    : `, ${formatInteger(lostBeforeBackup)} before the backup started`;
}
