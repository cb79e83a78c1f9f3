// What the checks of the restored application have found, for the page and the terminal.
import { messageOf } from '../../../../model/check-messages.ts';
import { statementOf } from '../../../../model/finding.ts';
import type { Report } from '../../schema.ts';
import { capitalize } from '../format.ts';
import { type CheckResult, isOfKind } from '../../../../model/check.ts';

const SIGNS = {
  fault: { rank: 0, word: 'Failed', tone: 'bad' },
  doubt: { rank: 1, word: 'Unproven', tone: 'open' },
  remark: { rank: 2, word: '', tone: '' },
};
const OF_APPLICATION = ['application-answers', 'rows-find-files', 'files-whole'] as const;

export const isAboutProduction = ({ kind }: CheckResult): boolean => kind === 'matches-production';

/** Faults come first. */
export const listFindings = (checks: readonly CheckResult[]) =>
  checks
    .flatMap((source) =>
      (source.findings ?? []).map((one) => ({
        ...one,
        ...SIGNS[one.is],
        // The list of warnings has the advice.
        text: one.is === 'remark' ? statementOf(messageOf(source, one.text)) : one.text,
        check: source.name,
        source,
      })),
    )
    .sort((a, b) => a.rank - b.rank);

/** Null if the drill has made none of these checks. */
export function buildFindings({ checks }: Pick<Report, 'checks'>) {
  const all = listFindings(checks.filter((check) => !isAboutProduction(check)));
  // Several checks may make the same remark.
  const rows = [...new Map(all.map((one) => [one.is === 'remark' ? one.text : one, one])).values()];
  const passed = checks.filter((check) => isOfKind(check, ...OF_APPLICATION) && check.result === 'pass');
  if (rows.length === 0 && passed.length === 0) return null;
  return { rows, looked: passed.map(({ detail }) => `${capitalize(detail)}.`).join(' ') };
}
