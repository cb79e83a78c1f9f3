// What a verdict rests on: what the restored data was compared with.
import { z } from 'zod';
import type { CheckResult } from '../../model/check.ts';
import type { Fact } from '../../model/fact.ts';

const ComparedWith = z.enum(['fixtures', 'production', 'earlier-backups', 'nothing']);
type ComparedWith = z.infer<typeof ComparedWith>;

export const Basis = z.object({
  comparedWith: ComparedWith.describe('the strongest comparison that was made'),
  isPartial: z.boolean().describe('whether it did not cover everything'),
  except: z.array(z.string()).optional().describe('what it did not cover'),
  subjects: z
    .array(z.object({ name: z.string(), comparedWith: ComparedWith }))
    .optional()
    .describe('set for a stored backup: each database and mount, with its strongest comparison'),
});
export type Basis = Fact<typeof Basis>;

const strongest = (all: readonly ComparedWith[]): ComparedWith =>
  ComparedWith.options.find((one) => all.includes(one)) ?? 'nothing';

/** @param isStored a TypeScript drill of a stored backup is recognised by its checks instead */
export function findBasis(
  checks: readonly CheckResult[],
  isStored: boolean,
  nodesWithoutManifest: readonly string[] = [],
): Basis {
  const comparing = checks.filter(({ kind }) => kind === 'has-all' || kind === 'matches-production');
  if (!isStored && comparing.length === 0)
    return {
      comparedWith: checks.some(({ compared }) => compared > 0) ? 'fixtures' : 'nothing',
      isPartial: false,
    };
  const ofData = selectOfData(
    comparing,
    checks.some(({ kind }) => kind === 'runbook-works'),
  );
  const subjects = [...new Set(ofData.flatMap(({ subject }) => subject ?? []))].map((name) => ({
    name,
    comparedWith: strongest(comparing.filter(({ subject }) => subject === name).map(basisOfCheck)),
  }));
  const comparedWith = strongest(subjects.map((one) => one.comparedWith));
  const gaps = [
    ...comparing
      .filter(({ kind, excluded }) => kind === 'matches-production' && excluded.length > 0)
      .map(({ subject }) => `part of ${subject}`),
    ...nodesWithoutManifest.map((node) => `node ${node}`),
  ];
  const except = [
    ...subjects.filter((one) => one.comparedWith !== comparedWith).map(({ name }) => name),
    ...(comparedWith === 'production' ? gaps : []),
  ];
  return { comparedWith, isPartial: except.length > 0, except, subjects };
}

/** Returns the checks whose subject is a database or a mount, or that found data missing. */
function selectOfData(comparing: readonly CheckResult[], isByRunbook: boolean): CheckResult[] {
  const ofMounts = comparing.filter(
    ({ kind, subject, result }) =>
      kind === 'matches-production' &&
      result !== 'unproven' &&
      subject !== 'manifest' &&
      subject !== 'databases',
  );
  // Everything restored has a `has-all` check. After a runbook, one with a path is about the runbook's input, not about a mount.
  const isInput = ({ subject = '' }: CheckResult): boolean =>
    isByRunbook && ofMounts.length > 0 && /[/:]/.test(subject);
  return comparing.filter(
    (one) =>
      one.result === 'fail' ||
      (one.kind === 'has-all' ? !isInput(one) : isByRunbook && ofMounts.includes(one)),
  );
}

function basisOfCheck({ kind, result, comparison }: CheckResult): ComparedWith {
  if (result === 'unproven' && !comparison) return 'nothing';
  if (kind === 'matches-production' || comparison?.production) return 'production';
  return (comparison?.backups ?? 0) > 0 ? 'earlier-backups' : 'nothing';
}

const SHOWN_NAMES = 3;

/** Returns e.g. `compared with earlier backups, not compared with production`. */
export function describeBasis({ comparedWith, subjects, except: others = [] }: Basis): string {
  if (!subjects) return `compared with ${comparedWith}`;
  if (comparedWith === 'nothing') return 'not compared with production or earlier backups';
  const more = others.length > SHOWN_NAMES ? ` and ${others.length - SHOWN_NAMES} more` : '';
  const except = others.length === 0 ? '' : ` (except ${others.slice(0, SHOWN_NAMES).join(', ')}${more})`;
  return comparedWith === 'production'
    ? `compared with production${except}`
    : `compared with earlier backups${except}, not compared with production`;
}
