// The forecast of a real restore on the terminal, after a drill and in `validate`.
import type { ForecastRow, RestoreForecast } from '../model/restore-forecast.ts';
import type { Palette } from './palette.ts';

/** Returns only what has to be fixed, so that the summary of a healthy drill stays short. */
export const formatRestoreProblems = (
  { refusals, gaps }: RestoreForecast,
  { red, yellow }: Palette,
): string[] => [
  ...formatList(red('a real restore would refuse to start'), refusals),
  ...formatList(
    yellow('a real restore would skip'),
    gaps.filter(({ isDeclared }) => !isDeclared),
  ),
];

export const formatForecast = (forecast: RestoreForecast, colours: Palette): string[] => [
  ...formatRestoreProblems(forecast, colours),
  ...formatList(
    'requirements for the target machine of a real restore (not for the drill)',
    forecast.requirements,
  ),
  ...formatList('before a real restore', [
    ...forecast.gaps.filter(({ isDeclared }) => isDeclared),
    ...forecast.warnings,
  ]),
];

const formatList = (heading: string, rows: readonly ForecastRow[]): string[] =>
  rows.length === 0 ? [] : [`  ${heading}:`, ...rows.flatMap(formatRow)];

const formatRow = ({ subject, detail, fix }: ForecastRow): string[] => [
  `    ${subject}: ${detail}`,
  ...(fix === undefined ? [] : [`      what to do: ${fix}`]),
];
