// Point 9: each kind of object was compared by a check of the run, or a person accepted that it is not, until a date.
import { factsOf, type StoredRun } from '../../format/run.ts';
import type { RenderedDrill } from '../render.ts';
import type { Findings } from '../result.ts';

export function checkCoverage(run: StoredRun, drills: readonly RenderedDrill[], findings: Findings): void {
  const started = drills.map(({ report }) => report.startedAt).sort()[0];
  const covered = new Set<string>();
  const open = new Map<string, string>();
  const unknown: string[] = [];
  for (const { report } of drills)
    if (report.verdict === 'inconclusive' || report.coverage.length === 0) unknown.push(report.name);
    else
      for (const { object, count, checkedBy, reason } of report.coverage)
        if (checkedBy.length > 0) covered.add(object);
        else if (count !== 0) open.set(object, reason);
  for (const object of covered) open.delete(object);
  if (covered.size + open.size === 0)
    return findings.cannotShow(
      'it is not known which data was checked, because the drills of the run were inconclusive or did not record it',
    );
  if (unknown.length > 0)
    findings.cannotShow(
      `it is not known which data these drills checked, because they were inconclusive or did not record it: ${unknown.join(', ')}`,
    );
  if (covered.size === 0) findings.cannotShow('no check compared any kind of object');
  else findings.see(`${covered.size} kinds of objects compared`);
  const facts = run.statement && factsOf(run);
  const uncovered = [...open].filter(([object]) => {
    const exclusion = facts?.exclusions?.find((one) => one.object === object);
    if (!exclusion || started === undefined) return true;
    // A date includes its day.
    const expired = exclusion.until < started.slice(0, 10);
    if (expired)
      findings.fail({
        where: object,
        what: 'the exception has expired',
        expected: `an exception until ${started.slice(0, 10)} or later`,
        got: `until ${exclusion.until}, accepted by ${exclusion['accepted-by']}`,
      });
    else
      findings.see(`${object}: excluded until ${exclusion.until}, accepted by ${exclusion['accepted-by']}`);
    return false;
  });
  if (!facts?.exclusions && uncovered.length > 0)
    return findings.cannotShow(
      `no drill checked the restore of ${uncovered.map(([object]) => object).join(', ')}. Add a drill that checks them, or list them under \`exclusions\` in evidence.yml`,
    );
  for (const [object, reason] of uncovered)
    findings.fail({
      where: object,
      what: `no check compared it: ${reason}`,
      expected: 'a check, or an exclusion in evidence.yml',
      got: 'neither',
    });
}
