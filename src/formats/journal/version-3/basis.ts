// Frozen: what the restored data was compared with, as 0.3.0 and 0.4.0 derived and signed it.
import type { Report } from '../../../pipeline/report/schema.ts';

export type Basis = NonNullable<Report['basis']>;
type Check = Report['checks'][number];
type ComparedWith = Basis['comparedWith'];

const strongest = (all: readonly ComparedWith[]): ComparedWith =>
  (['production', 'earlier-backups'] as const).find((one) => all.includes(one)) ?? 'nothing';

function basisOfCheck({ kind, result, comparison }: Check): ComparedWith {
  if (result === 'unproven') return 'nothing';
  if (kind === 'matches-production' || comparison?.production) return 'production';
  return (comparison?.backups ?? 0) > 0 ? 'earlier-backups' : 'nothing';
}

export function findBasis({ checks, stored, production }: Report): Basis {
  const comparing = checks.filter(({ kind }) => kind === 'has-all' || kind === 'matches-production');
  if (!stored && comparing.length === 0)
    return {
      comparedWith: checks.some(({ compared }) => compared > 0) ? 'fixtures' : 'nothing',
      isPartial: false,
    };
  const ofManifest = comparing.filter(({ kind }) => kind === 'matches-production');
  const ofMounts = checks.some(({ kind }) => kind === 'runbook-works')
    ? ofManifest.filter(
        ({ subject, result }) => result !== 'unproven' && subject !== 'manifest' && subject !== 'databases',
      )
    : [];
  const isOfData = (check: Check): boolean =>
    check.kind === 'has-all'
      ? ofMounts.length === 0 || !/[/:]/.test(check.subject ?? '')
      : ofMounts.includes(check);
  const ofData = comparing.filter((check) => check.result === 'fail' || isOfData(check));
  const subjects = [...new Set(ofData.flatMap(({ subject }) => subject ?? []))].map((name) => ({
    name,
    comparedWith: strongest(comparing.filter(({ subject }) => subject === name).map(basisOfCheck)),
  }));
  const comparedWith = strongest(subjects.map((one) => one.comparedWith));
  const gaps = [
    ...ofManifest.filter(({ excluded }) => excluded.length > 0).map(({ subject }) => `part of ${subject}`),
    ...(production?.nodesWithoutManifest ?? []).map((node) => `node ${node}`),
  ];
  const except = [
    ...subjects.filter((one) => one.comparedWith !== comparedWith).map(({ name }) => name),
    ...(comparedWith === 'production' ? gaps : []),
  ];
  return { comparedWith, isPartial: except.length > 0, except, subjects };
}

export function describeBasis({ comparedWith, subjects, except: others = [] }: Basis): string {
  if (!subjects) return `compared with ${comparedWith}`;
  if (comparedWith === 'nothing') return 'not compared with production or earlier backups';
  const more = others.length > 3 ? ` and ${others.length - 3} more` : '';
  const except = others.length === 0 ? '' : ` (except ${others.slice(0, 3).join(', ')}${more})`;
  return comparedWith === 'production'
    ? `compared with production${except}`
    : `compared with earlier backups${except}, not compared with production`;
}
