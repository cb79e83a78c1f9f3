// Exports a run as OSCAL assessment results: one observation per drill, one finding per control.
// The model: https://pages.nist.gov/OSCAL-Reference/models/v1.2.1/assessment-results/json-reference/
import { listNotChecked } from '../../../pipeline/report/check-status.ts';
import { countChecks } from '../../../pipeline/report/failures.ts';
import type { Report } from '../../../pipeline/report/schema.ts';
import type { Attestation } from '../format/attestation.ts';
import { canonicalJson } from '../format/json.ts';
import { type RunView, toToken, uuidOf } from './view.ts';
import { describeBasis } from '../../../drill/verdict/basis.ts';

const NAMESPACE = 'https://swarm-drill.dev/evidence/v1';
const ROLES: Readonly<Record<Attestation['role'], string>> = {
  reviewer: 'reviewer',
  approver: 'approver',
  exception: 'owner-of-exception',
  'closed-by': 'closer-of-finding',
};

/** Returns assessment-results as canonical JSON. */
export function exportOscal(view: RunView): string {
  const { run, digest, name, attestations, keyId, controls } = view;
  const id = (part: string): string => uuidOf(digest, part);
  const observations = [...run.drills.map((report) => describeDrill(report, name)), describeTried(view)];
  const exceptions = attestations.filter(({ role }) => role === 'exception');
  return `${canonicalJson({
    'assessment-results': {
      uuid: id('assessment-results'),
      metadata: metadataOf(view, id),
      'import-ap': {
        href: `${name}/plan.json`,
        remarks:
          'swarm-drill has no assessment plan in OSCAL format. This field links to its own plan instead, which lists the drills of the run and their settings.',
      },
      results: [
        {
          uuid: id('result'),
          title: `Restore drills of ${view.system}`,
          description: text(view.outcome),
          start: run.startedAt,
          end: run.endedAt,
          props: toProps({ verdict: run.verdict, 'statement-sha256': digest, 'signing-key': keyId }),
          'reviewed-controls': {
            'control-selections': [
              { 'include-controls': controls.map(({ catalogueId }) => ({ 'control-id': catalogueId })) },
            ],
            remarks: controls
              .map(
                (control) =>
                  `${control.name}: evidence for ${control.evidenceFor ?? 'what the drills show'}; not evidence for ${control.notEvidenceFor ?? 'anything else'}`,
              )
              .join('\n'),
          },
          ...(attestations.length > 0 && { attestations: attestations.map(describeAttestation) }),
          observations: observations.map(({ subject, ...observation }) => ({
            uuid: id(`observation ${subject}`),
            ...observation,
            methods: ['TEST'],
            origins: [{ actors: [{ type: 'party', 'actor-uuid': id('tool') }] }],
          })),
          ...(exceptions.length > 0 && {
            risks: exceptions.map((one) => ({ uuid: id(`risk ${one.file}`), ...describeRisk(one) })),
          }),
          findings: controls.map((control) => ({
            uuid: id(`finding ${control.id}`),
            title: control.name,
            description: text(view.outcome),
            target: {
              type: 'objective-id',
              'target-id': control.id,
              status: {
                state: view.isSatisfied ? 'satisfied' : 'not-satisfied',
                reason: run.verdict === 'inconclusive' ? 'other' : view.isSatisfied ? 'pass' : 'fail',
                remarks: [
                  `${run.verdict}: ${text(view.outcome)}. Run ${name}.`,
                  ...view.circumstances.map(text),
                ].join('\n'),
              },
            },
            'related-observations': run.drills.map((report) => ({
              'observation-uuid': id(`observation ${report.name}`),
            })),
          })),
        },
      ],
    },
  })}\n`;
}

/** Text without white space at its ends, and never empty: an OSCAL string must have both. */
const text = (value: string): string => value.replaceAll(/\s+/g, ' ').trim() || 'not stated';

const property = (name: string, value: string) => ({ name, ns: NAMESPACE, value: text(value) });

/** Leaves out what is null. */
const toProps = (values: Readonly<Record<string, string | number | null>>) =>
  Object.entries(values).flatMap(([name, value]) => (value === null ? [] : property(name, String(value))));

function metadataOf({ predicate, attestations }: RunView, id: (part: string) => string) {
  const { identity, results, people } = predicate;
  const persons = [
    ...(people.operator ? [{ role: 'operator', ...people.operator }] : []),
    ...attestations.map(({ role, person }) => ({ role: ROLES[role], ...person })),
  ];
  const roles = [...new Set(persons.map(({ role }) => role))].sort();
  return {
    title: 'Restore drills',
    'last-modified': results.endedAt,
    version: text(identity.tool),
    'oscal-version': '1.2.1',
    parties: [
      { uuid: id('tool'), type: 'organization', name: text(identity.owner ?? 'swarm-drill') },
      ...[...new Map(persons.map((person) => [person.key, person])).values()].map(({ name, key }) => ({
        uuid: id(`key ${key}`),
        type: 'person',
        name: text(name),
        props: [property('key', key)],
      })),
    ],
    ...(roles.length > 0 && {
      roles: roles.map((role) => ({ id: role, title: role.replaceAll('-', ' ') })),
      'responsible-parties': roles.map((role) => ({
        'role-id': role,
        'party-uuids': [
          ...new Set(persons.filter((person) => person.role === role).map(({ key }) => id(`key ${key}`))),
        ],
      })),
    }),
  };
}

const describeAttestation = ({ role, person, at, comment, file }: Attestation) => ({
  parts: [
    {
      name: toToken(role),
      title: `${person.name}, ${ROLES[role].replaceAll('-', ' ')}, ${at}`,
      prose: comment ? text(comment) : `Signed in ${file}.`,
    },
  ],
});

function describeDrill(report: Report, run: string) {
  const { actual, objectives, checks, name } = report;
  const { passed, failed, unproven, notChecked = null } = countChecks(checks);
  return {
    subject: name,
    title: text(report.title),
    description: text(report.reason),
    props: [
      ...toProps({
        verdict: report.verdict,
        basis: report.basis ? describeBasis(report.basis) : null,
        'rta-seconds': actual.rtaSeconds,
        'rto-seconds': objectives.rtoSeconds,
        'rpa-seconds': actual.rpaSeconds,
        'rpo-seconds': objectives.rpoSeconds,
        'lost-writes': actual.lostWrites,
        'checks-passed': passed,
        'checks-failed': failed,
        'checks-unproven': unproven,
        'checks-not-checked': notChecked,
        'not-tested': report.job?.disaster?.notTested ?? null,
      }),
      ...listNotChecked(checks).map(({ check, reason }) => property('not-checked', `${check}: ${reason}`)),
    ],
    types: ['finding'],
    'relevant-evidence': [
      {
        href: `${run}/${name}/report.json`,
        description: 'The measured times, and the result of each check.',
      },
      { href: `${run}/${name}/journal.jsonl`, description: 'Everything that happened, as it was recorded.' },
    ],
    collected: report.endedAt,
  };
}

const describeTried = ({ tried: { summary, tests }, name, run }: RunView) => ({
  subject: 'of the checks',
  title: 'Whether the checks can fail',
  description: summary,
  props: [
    ...toProps({ 'negative-tests-in-this-run': tests.filter(({ inThisRun }) => inThisRun).length }),
    ...tests.map((test) => property('negative-test', test.text)),
  ],
  types: ['historic'],
  'relevant-evidence': [{ href: `${name}/run.json`, description: 'The checks and steps of each drill.' }],
  collected: run.endedAt,
});

/** An exception that a person signed: who owns what is open, and until when. */
const describeRisk = ({ finding, cause, owner, dueDate, ticket, suppressedUntil }: Attestation) => ({
  title: text(finding ?? 'a finding of the run'),
  description: text(cause ?? 'cause not stated'),
  statement: [`owner ${owner ?? 'not stated'}`, dueDate && `due ${dueDate}`, ticket && `ticket ${ticket}`]
    .filter(Boolean)
    .join(', '),
  status: suppressedUntil ? 'deviation-approved' : 'open',
  ...(dueDate && { deadline: `${dueDate}T23:59:59Z` }),
});
