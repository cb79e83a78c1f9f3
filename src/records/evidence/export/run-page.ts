// The auditor's page about one run. It is meant to fit on two A4 pages, so long lists are truncated, and say by how much. Only
// the list of unproven checks is always complete.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeProgress } from '../../../drill/describe-part.ts';
import { WORST_FIRST } from '../../../pipeline/report/failures.ts';
import { renderPage } from '../../../pipeline/report/html.ts';
import { capitalize, formatMoment, pluralize } from '../../../pipeline/report/view/format.ts';
import { VERDICT_SIGNS } from '../../../pipeline/report/view/verdict-view.ts';
import { describeOutcome } from '../format/findings.ts';
import { shortId } from '../format/keys.ts';
import { EVIDENCE_LIMITS } from '../format/limits.ts';
import { describeOutsideTime } from '../time-stamp.ts';
import { buildDrills, listStated } from './drill-sheet.ts';
import { listIdentity } from './identity.ts';
import { abbreviate, sayMore, shorten, toList } from './lists.ts';
import { listUnproven } from './unproven.ts';
import type { RunView } from './view.ts';

const MOST = { findings: 5, tried: 2, limits: 3 };

/** Renders a template of this folder with the look of the reports. */
export const renderTemplate = (name: string, view: object): string =>
  renderPage(
    readTemplate(name).replaceAll(/\{\{>(drills|unproven)\}\}/g, (_, part: string) =>
      readTemplate(`${part}.mustache`),
    ),
    view,
  );

const readTemplate = (name: string): string =>
  readFileSync(join(import.meta.dirname, 'templates', name), 'utf8');

export const renderRunPage = (view: RunView): string => renderTemplate('run.mustache', buildPage(view));

function buildPage(view: RunView) {
  const { predicate, attestations, tried } = view;
  const { identity, results, plan, scope, exceptions } = predicate;
  const sorted = listStated(view).sort(
    (a, b) => WORST_FIRST.indexOf(a.verdict) - WORST_FIRST.indexOf(b.verdict),
  );
  const byDrill = Map.groupBy(exceptions, ({ drill }) => drill);
  const findings = sorted.flatMap(({ drill }) => {
    const [first, ...others] = byDrill.get(drill) ?? [];
    return first ? { drill, finding: shorten(first.finding, 180), others: others.length } : [];
  });
  const uncovered = scope.uncovered.map((one) => ({
    ...one,
    ...scope.exclusions.find(({ object }) => object === one.object),
  }));
  const notCompared = [
    ...results.drills.flatMap(({ drill, parts = [] }) =>
      parts.map((part) => `${drill}: ${describeProgress(part)}`),
    ),
    ...uncovered.filter((one) => 'accepted-by' in one).map(describeExclusion),
    ...describeUncovered(uncovered.filter((one) => !('accepted-by' in one)).map(({ object }) => object)),
  ];
  const unproven = listUnproven([view]);
  return {
    ...view,
    verdict: VERDICT_SIGNS[results.verdict],
    startedAt: results.startedAt,
    outcome: shorten(describeResult(view)),
    identity: [...listIdentity(identity), ...toList({ 'Objectives from': plan.objectivesSource })],
    ...buildDrills(sorted),
    people: listPeople(view),
    findings: findings.slice(0, MOST.findings).map((one) => ({
      ...one,
      checks: one.others > 0 && `${pluralize(one.others, 'check')} did not pass`,
      outcome: capitalize(
        describeOutcome(attestations.filter(({ finding }) => !finding || finding === one.drill)),
      ),
    })),
    moreFindings: sayMore(findings.length - MOST.findings, 'finding'),
    unproven,
    notCompared,
    hasUnchecked: unproven.length + notCompared.length > 0,
    context: listContext(view),
    negativeTests: tried.tests.slice(0, MOST.tried).map(({ text }) => shorten(text)),
    moreTried: sayMore(tried.tests.length - MOST.tried, 'negative test'),
    limits: EVIDENCE_LIMITS.join('; '),
  };
}

type Excluded = Partial<RunView['predicate']['scope']['exclusions'][number]> & { readonly object: string };

const describeExclusion = ({ object, reason, until, expired, 'accepted-by': by }: Excluded): string =>
  `${object}: ${reason}. Accepted by ${by} until ${until}${expired ? ' (expired)' : ''}`;

const describeUncovered = (objects: readonly string[]): string[] =>
  objects.length === 0 ? [] : [`Not compared, and accepted by nobody: ${abbreviate(objects, 12)}`];

/** Returns the sentence below the verdict. */
function describeResult({ predicate: { results }, outcome }: RunView): string {
  const [drill, ...others] = results.drills;
  return drill && others.length === 0 ? capitalize(drill.reason) : outcome;
}

function listPeople({ predicate, attestations, keyId }: RunView) {
  const { people, plan, results } = predicate;
  const nobody = { key: '', at: '', comment: '' };
  const hasSigned = (role: string): boolean => attestations.some((attestation) => attestation.role === role);
  return [
    {
      role: 'Operator',
      name: people.operator?.name ?? 'not named in evidence.yml',
      key: keyId === null ? 'unsigned' : shortId(keyId),
      at: keyId === null ? '' : formatMoment(results.endedAt),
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

function listContext({ predicate, digest, keyId, name }: RunView) {
  const { plan, context, integrity, identity } = predicate;
  const { previous, outsideTime, aborted } = integrity;
  const overdue = integrity.cadence
    .filter((one) => one.overdue)
    .map(({ of, every }) => `${of} every ${every}`);
  const stamp = describeOutsideTime(outsideTime.plan);
  return toList({
    Run: `${name} (${identity.run}), after ${previous.entries} earlier ${previous.entries === 1 ? 'entry' : 'entries'} in the ledger of runs`,
    Statement: `SHA-256 ${digest}, ${keyId === null ? 'unsigned' : `signed with the key ${keyId}`}`,
    'Pass criteria':
      plan.recordedAt === null
        ? 'not recorded'
        : `recorded before the test, at ${formatMoment(plan.recordedAt)}`,
    Timestamp: stamp ?? "none from a timestamp authority: all times are from the test machine's clock",
    ...(overdue.length > 0 && { 'Overdue at the start': overdue.join('; ') }),
    ...(aborted.length > 0 && {
      'Unfinished runs': abbreviate(
        aborted.map((one) => one.directory),
        4,
      ),
    }),
    Retention: integrity.retention,
    Environment: [context.environment ?? 'difference from production not stated', context.testData]
      .filter(Boolean)
      .join('; '),
    Tool: `${identity.writtenBy ?? identity.tool}; project at commit ${identity.commit}`,
    ...(context.limits.length > 0 && {
      'Limits of the methods': abbreviate(
        context.limits.map((one) => shorten(one, 110)),
        MOST.limits,
        '; ',
      ),
    }),
  });
}
