// Makes the observation of a check from what the comparison has found: faults, doubts, warnings, and what it has not compared.
import type { AspectSeen, Exclusion, Observation } from '../../../../model/check.ts';
import { comparedWithFixtures, type DataFact } from '../../../../model/data.ts';
import { type Finding, mapStrings, type Message } from '../../../../model/finding.ts';
import { observed, unproven } from '../../../../model/observation.ts';
import { withoutSecrets } from '../../../../support/redaction/names.ts';
import type { Judged } from './compare.ts';
import type { Amounts, Group, Tally } from './tally.ts';
import { listNames } from './wording.ts';

export interface Described {
  readonly faults: readonly Finding[];
  readonly doubts?: readonly Finding[];
  readonly warnings: readonly Finding[];
  /** Without it, what was not compared is not listed. */
  readonly nameOf?: (judged: Judged) => string;
}

interface More {
  /** Default: what the tally has compared. */
  readonly compared?: number;
  readonly aspects?: readonly AspectSeen[];
  readonly data?: DataFact;
  readonly excluded?: readonly Exclusion[];
  /** The detail of a pass. */
  readonly summary?: string | undefined;
  /** The detail of a failure. Default: the first fault. */
  readonly failure?: Message | string;
}

export function observeTally(
  tally: Tally,
  { nameOf, ...described }: Described,
  { compared = tally.compared, summary, failure, excluded: others = [], ...facts }: More = {},
): Observation {
  const hide = <T>(value: T): T => mapStrings(value, withoutSecrets);
  // A code is no text of the user's, whatever a password is.
  const [faults = [], doubts = [], warnings = []] = [
    described.faults,
    described.doubts,
    described.warnings,
  ].map((all) => all?.map((one) => ({ ...hide(one), code: one.code })));
  const excluded = hide([...others, ...(nameOf ? listUncompared(tally, nameOf) : [])]);
  const findings = warnings.map((one) => ({ ...one, is: 'remark' as const }));
  const mismatched = Math.max(tally.mismatched, faults.length);
  if (mismatched === 0 && doubts.length > 0)
    return unproven(doubts, { excluded, findings, ...(facts.data && { data: facts.data }) });
  const detail = mismatched > 0 ? hide(failure ?? faults[0]) : summary;
  return observed({ ...facts, compared, mismatched, differences: faults, detail, excluded, findings });
}

export function countData(name: string, unit: string, { equal, ...others }: Amounts): DataFact {
  const { changed, missing, added } = others;
  return {
    ...comparedWithFixtures(name, unit, {
      restored: equal + changed + added,
      expected: equal + changed + missing,
    }),
    missing,
    ...Object.fromEntries(Object.entries(others).filter(([, count]) => count > 0)),
  };
}

const SHOWN_EXCLUSIONS = 50;

function reasonFor({ kind, outcome, seen }: Group): string | undefined {
  // Their rows and files are listed.
  if (!seen && (kind === 'directory' || kind === 'table')) return undefined;
  if (!seen)
    return outcome === 'volatile' ? 'changed during the backup job' : 'differs after the application started';
  if (seen.weight === 'lost') return `${seen.declared}, which the drill declares as lost`;
  if (seen.weight === 'dropped')
    return `${seen.declared}, which the lab's copy of the backup does not preserve`;
  return seen.weight === 'list' ? 'passwords that no service has' : undefined;
}

function listUncompared({ groups }: Tally, nameOf: (judged: Judged) => string): Exclusion[] {
  const all = groups.flatMap((group) => {
    const { kind, count, examples } = group;
    const reason = reasonFor(group);
    const names = [...new Set(examples.map(nameOf))];
    return reason === undefined
      ? []
      : { what: `${reason}: ${listNames({ names, total: kind === 'row' ? 0 : count })}`, count };
  });
  const others = all.slice(SHOWN_EXCLUSIONS).reduce((sum, { count }) => sum + count, 0);
  return [...all.slice(0, SHOWN_EXCLUSIONS), { what: 'others', count: others }];
}
