// What the checks of the restored application have found, for the page and the terminal.
import { FILES_ARE_WHOLE, ROWS_FIND_FILES, SERVICES_ANSWER } from '../../../drill/plan.ts';
import type { Report } from '../../schema.ts';
import { capitalize } from '../format.ts';

const SIGNS = {
  fault: { rank: 0, word: 'Failed', tone: 'bad' },
  doubt: { rank: 1, word: 'Unproven', tone: 'open' },
  remark: { rank: 2, word: '', tone: '' },
};
const OF_APPLICATION = [SERVICES_ANSWER, ROWS_FIND_FILES, FILES_ARE_WHOLE];

/** Null if the drill has made none of these checks. Faults come first. */
export function buildFindings({ checks }: Pick<Report, 'checks'>) {
  const rows = checks
    .flatMap(({ name, findings = [] }) => findings.map((one) => ({ ...one, ...SIGNS[one.is], check: name })))
    .sort((a, b) => a.rank - b.rank);
  const passed = checks.filter(({ name, result }) => OF_APPLICATION.includes(name) && result === 'pass');
  if (rows.length === 0 && passed.length === 0) return null;
  return { rows, looked: passed.map(({ detail }) => `${capitalize(detail)}.`).join(' ') };
}
