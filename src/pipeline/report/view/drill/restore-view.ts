// What a drill's page says about a real restore: the command if it can work, and the forecast of its plan.
import type { ForecastRow } from '../../../../model/restore-forecast.ts';
import type { Report } from '../../schema.ts';

export const refusalsOf = ({ stored }: Report): readonly ForecastRow[] =>
  stored?.restoreForecast?.refusals ?? [];

/** Returns the gaps with which a restore would end unproven. */
export const openGapsOf = ({ stored }: Report): readonly ForecastRow[] =>
  (stored?.restoreForecast?.gaps ?? []).filter(({ isDeclared }) => !isDeclared);

export function buildRestore(report: Report) {
  const { restoreCommand, restoreForecast } = report.stored ?? {};
  if (restoreCommand === undefined) return null;
  const { requirements = [], gaps = [], warnings = [] } = restoreForecast ?? {};
  const obstacle = findObstacle(report);
  return {
    command: obstacle === null && restoreCommand,
    obstacle,
    lists: [
      { heading: 'Requirements for the new machine', rows: requirements },
      { heading: 'Data that would not be restored', rows: gaps },
      { heading: 'Before you restore', rows: warnings },
    ].filter(({ rows }) => rows.length > 0),
  };
}

function findObstacle(report: Report): string | null {
  const { failure } = report;
  if (refusalsOf(report).length > 0)
    return 'A real restore would refuse to start. Apply the remedies at the top of this page, and run the drill again.';
  if (failure?.phase === 'plan' || failure?.phase === 'backup')
    return 'The drill stopped before it could plan a real restore. Fix the error shown at the top of this page, and run the drill again.';
  if (failure?.phase === 'restore' && failure.blame === 'finding')
    return 'A real restore of this backup would fail in the same way as this drill. Run `swarm-drill run --last-good` to find the newest backup that works.';
  return null;
}
