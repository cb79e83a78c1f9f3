// The printable page about one run: at most four A4 pages, so long lists are cut, and say by how much.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeProgress } from '../../drill/describe-part.ts';
import { EVIDENCE_LIMITS } from '../format/limits.ts';
import { isOfKind } from '../../model/released-words.ts';
import { countSuffix, formatPassed } from '../../report/check-status.ts';
import { WORST_FIRST } from '../../report/failures.ts';
import { renderPage } from '../../report/html.ts';
import type { Report } from '../../report/schema.ts';
import {
  capitalize,
  formatLossWindow,
  formatMoment,
  formatObjective,
  pluralize,
} from '../../report/view/format.ts';
import { VERDICT_SIGNS } from '../../report/view/verdict-view.ts';
import type { Frequency } from '../format/facts.ts';
import { shortId } from '../format/keys.ts';
import type { EvidencePredicate } from '../format/predicate.ts';
import { describeOutsideTime } from '../time-stamp.ts';
import { describeOutcome } from '../format/findings.ts';
import type { RunView } from './view.ts';
import { describeBasis } from '../../drill/verdict/basis.ts';

/** Rows that fit on four pages together with everything else. */
const RESULTS = 30;
const BACKUPS = 24;
const FINDINGS = 12;
const MEASURED = 16;
const TRIED = 4;
const NOT_CHECKED = 6;
const LIMITS = 6;
const LONGEST_TEXT = 220;

/** Renders a template of this folder with the look of the reports. */
export const renderTemplate = (name: string, view: object): string =>
  renderPage(readFileSync(join(import.meta.dirname, 'templates', name), 'utf8'), view);

export const renderRunPage = (view: RunView): string => renderTemplate('run.mustache', buildPage(view));

function buildPage(view: RunView) {
  const { predicate, name, run, attestations, tried, notChecked } = view;
  const { identity, results, plan, scope, backup, exceptions } = predicate;
  const sorted = run.drills.toSorted(
    (a, b) => WORST_FIRST.indexOf(a.verdict) - WORST_FIRST.indexOf(b.verdict),
  );
  const order = sorted.map((drill) => drill.name);
  const findings = exceptions.toSorted((a, b) => order.indexOf(a.drill) - order.indexOf(b.drill));
  const measured = listMeasured(sorted);
  return {
    ...view,
    verdict: VERDICT_SIGNS[run.verdict],
    startedAt: run.startedAt,
    outcome: shorten(describeResult(view)),
    facts: toList({
      Run: `${name} (${identity.run})`,
      Owner: identity.owner,
      Policy: identity.policy?.document,
      Required: identity.frequency.map(describeRule).join(', ') || 'no frequency stated',
    }),
    people: listPeople(view),
    clock: capitalize(results.clock),
    objectivesSource: plan.objectivesSource ?? 'not stated',
    results: sorted
      .slice(0, RESULTS)
      .map(({ name: drill, verdict, actual, objectives, drillObjectives, checks, basis }) => ({
        drill,
        basis: basis ? describeBasis(basis) : '',
        verdict: VERDICT_SIGNS[verdict],
        rta: actual.rtaSeconds,
        rto: formatObjective(objectives.rtoSeconds, drillObjectives?.rtoSeconds),
        rpa: formatLossWindow(actual.rpaSeconds, actual.rpaIsLowerBound),
        rpo: formatObjective(objectives.rpoSeconds, drillObjectives?.rpoSeconds),
        lost: actual.lostWrites ?? 'not measured',
        checks: describeChecks(checks),
      })),
    moreResults: sayMore(sorted.length - RESULTS, 'drill'),
    measured: measured.slice(0, MEASURED),
    moreMeasured: sayMore(measured.length - MEASURED, 'check'),
    negativeTests: tried.tests.slice(0, TRIED).map((test) => ({ ...test, detail: shorten(test.detail) })),
    moreTried: sayMore(tried.tests.length - TRIED, 'negative test'),
    notChecked: notChecked.slice(0, NOT_CHECKED).map(shorten),
    moreNotChecked: sayMore(notChecked.length - NOT_CHECKED, 'check'),
    findings: findings.slice(0, FINDINGS).map(({ drill, finding }) => ({
      drill,
      finding: shorten(finding),
      outcome: describeOutcome(attestations.filter((one) => !one.finding || one.finding === drill)),
    })),
    moreFindings: sayMore(findings.length - FINDINGS, 'finding'),
    scope: describeScope(scope),
    parts: results.drills.flatMap(({ drill, parts = [] }) =>
      parts.map((part) => `${drill}: ${describeProgress(part)}`),
    ),
    uncovered: scope.uncovered.map(({ object, reason }) => ({
      object,
      reason,
      ...scope.exclusions.find((exclusion) => exclusion.object === object),
    })),
    population: capitalize(
      `${pluralize(scope.population.artifacts, 'artifact')}; ${scope.population.chosen}.`,
    ),
    backups: backup.slice(0, BACKUPS).map((one) => ({
      ...one,
      onlyCopy: one.onlyThisCopy?.result ?? 'not checked',
      sha256: one.sha256.slice(0, 16),
    })),
    moreBackups: sayMore(backup.length - BACKUPS, 'artifact'),
    context: listContext(view),
    limits: EVIDENCE_LIMITS,
  };
}

/** Returns the sentence below the verdict. */
function describeResult({ run, outcome }: RunView): string {
  const [drill, ...others] = run.drills;
  return drill && others.length === 0 && drill.verdict !== 'recovered' ? capitalize(drill.reason) : outcome;
}

type Scope = EvidencePredicate['scope'];

/** Returns the rows of a list of terms. */
const toList = (texts: Readonly<Record<string, string | null | undefined>>) =>
  Object.entries(texts).map(([term, text]) => ({ term, text: text ?? 'not stated' }));

export const describeRule = (rule: Frequency): string =>
  `${'tag' in rule ? `tag ${rule.tag}` : rule.drill} every ${rule.every}`;

function listPeople({ predicate, attestations, keyId }: RunView) {
  const { people, plan, results } = predicate;
  const nobody = { key: '', at: '', comment: '' };
  const hasSigned = (role: string): boolean => attestations.some((attestation) => attestation.role === role);
  return [
    {
      role: 'Operator',
      name: people.operator?.name ?? 'not named in evidence.yml',
      key: keyId === null ? 'unsigned' : shortId(keyId),
      at: formatMoment(results.endedAt),
      comment: plan.trigger
        ? `started by ${[plan.trigger.name, plan.trigger.url].filter(Boolean).join(', ')}`
        : '',
    },
    ...attestations.map(({ role, person, at, comment }) => ({
      role: capitalize(role.replaceAll('-', ' ')),
      name: person.name,
      key: shortId(person.key),
      at: formatMoment(at),
      comment: shorten(comment),
    })),
    ...(hasSigned('approver') ? [] : [{ role: 'Approver', name: 'Not approved', ...nobody }]),
    ...(hasSigned('reviewer') ? [] : [{ role: 'Reviewer', name: 'Not reviewed', ...nobody }]),
  ];
}

/** Returns e.g. `12 of 13, 1 unproven, 2 not checked`. */
const describeChecks = (checks: Report['checks']): string =>
  formatPassed(checks) + countSuffix(checks, 'unproven') + countSuffix(checks, 'not checked');

/** The numbers behind the passed checks. The list is truncated, so expectations and checks of restored objects come first. */
const listMeasured = (drills: readonly Report[]) =>
  drills
    .flatMap(({ name: drill, checks, coverage }) =>
      checks
        .filter(({ result }) => result === 'pass')
        .map((check) => ({
          drill,
          check: shorten(check.name),
          detail: shorten(check.detail),
          isMain:
            isOfKind(check, 'expectation') ||
            coverage.some(({ checkedBy }) => checkedBy.includes(check.name)),
        })),
    )
    .toSorted((a, b) => Number(b.isMain) - Number(a.isMain));

export function describeScope({ objects }: Scope): string {
  const kinds = new Set(objects.map(({ object }) => object));
  const covered = new Set(
    objects.filter(({ checkedBy }) => checkedBy.length > 0).map(({ object }) => object),
  );
  return `${covered.size} of ${pluralize(kinds.size, 'kind')} of objects compared: ${[...covered].sort().join(', ') || 'none'}.`;
}

function listContext({ predicate, digest, keyId }: RunView) {
  const { plan, context, integrity, identity } = predicate;
  const { previous, outsideTime } = integrity;
  const cadence = integrity.cadence.map(
    ({ of, every, overdue }) => `${of} every ${every}${overdue ? ': overdue when this run started' : ''}`,
  );
  const more = context.limits.length - LIMITS;
  return toList({
    Plan:
      plan.sha256 === null
        ? 'not recorded'
        : `SHA-256 ${plan.sha256}, recorded at ${plan.recordedAt ?? 'an unknown time'}`,
    'Outside time': `${describeOutsideTime(outsideTime.plan) ?? `plan: ${outsideTime.plan}`}; signature: ${outsideTime.signature}`,
    Statement: `SHA-256 ${digest}, ${keyId === null ? 'unsigned' : `signed with the key ${keyId}`}`,
    Ledger: `after ${previous.entries} ${previous.entries === 1 ? 'entry' : 'entries'}, head ${previous.head.slice(0, 16)}`,
    Cadence: cadence.join('; ') || 'no frequency stated',
    'Runs that did not end':
      integrity.aborted.map(({ directory }) => directory).join(', ') || 'none before this one',
    Retention: integrity.retention,
    Environment: context.environment ?? 'difference from production not stated',
    Engines: context.engines.join('; '),
    'Test data': context.testData,
    Tool: identity.writtenBy ?? identity.tool,
    Project: `commit ${identity.commit}`,
    'Limits of the methods':
      [...context.limits.slice(0, LIMITS), ...(more > 0 ? [`and ${more} more`] : [])].join('; ') ||
      'none declared',
  });
}

const sayMore = (more: number, noun: string): string | null =>
  more > 0 ? `And ${pluralize(more, noun)} more, in evidence and in run.json.` : null;
const shorten = (text: string): string =>
  text.length > LONGEST_TEXT ? `${text.slice(0, LONGEST_TEXT)}…` : text;
