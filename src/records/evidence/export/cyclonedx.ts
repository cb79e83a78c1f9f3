// Exports a run as CycloneDX declarations: a claim per control, the drills as evidence for or against it, and the people who signed.
// The format: https://cyclonedx.org/docs/1.7/json/#declarations
import { countStatus } from '../../../pipeline/report/check-status.ts';
import type { Report } from '../../../pipeline/report/schema.ts';
import { canonicalJson } from '../format/json.ts';
import { type RunView, uuidOf } from './view.ts';

const CAN_FAIL = 'the checks of the drills fail if something is broken';

/** Returns the document as canonical JSON. */
export function exportCycloneDx(view: RunView): string {
  const { predicate, digest, run, controls, tried, attestations, outcome, isSatisfied } = view;
  const { identity } = predicate;
  const system = identity.system ?? 'Docker Swarm';
  const owner = { name: identity.owner ?? 'not stated' };
  const shown = isSatisfied ? 'restores as required' : 'was not shown to restore as required';
  const drills = run.drills.map((report) => evidenceOfDrill(report, view));
  const faults = evidenceOfChecks(view);
  const signatories = attestations.filter(({ role }) => role === 'reviewer' || role === 'approver');
  return `${canonicalJson({
    $schema: 'http://cyclonedx.org/schema/bom-1.7.schema.json',
    bomFormat: 'CycloneDX',
    specVersion: '1.7',
    serialNumber: `urn:uuid:${uuidOf(digest, 'cyclonedx')}`,
    version: 1,
    metadata: {
      timestamp: run.endedAt,
      tools: { components: [{ type: 'application', name: 'swarm-drill', description: identity.tool }] },
      component: { type: 'platform', name: system, 'bom-ref': 'system' },
      properties: [
        { name: 'swarm-drill:statement-sha256', value: digest },
        { name: 'swarm-drill:run', value: identity.run },
        { name: 'swarm-drill:signing-key', value: view.keyId ?? 'unsigned' },
      ],
    },
    // The controls in scope as a standard, since frameworks do not publish theirs in this format.
    definitions: {
      standards: [
        {
          'bom-ref': 'standard',
          name: identity.policy?.document ?? 'controls in scope of the drills',
          requirements: controls.map(({ id, name, evidenceFor, notEvidenceFor }) => ({
            'bom-ref': `requirement ${id}`,
            identifier: id,
            title: name,
            ...(evidenceFor !== null && { text: `evidence for: ${evidenceFor}` }),
            ...(notEvidenceFor !== null && { descriptions: [`not evidence for: ${notEvidenceFor}`] }),
          })),
        },
      ],
    },
    declarations: {
      assessors: [{ 'bom-ref': 'assessor', thirdParty: false, organization: owner }],
      attestations: [attestationOf(view)],
      claims: [
        ...controls.map(({ id }) => claimOf(id, shown, outcome, drills)),
        claimOf('the checks can fail', CAN_FAIL, tried.summary, faults),
      ],
      evidence: [...drills, ...faults].map(({ item }) => item),
      targets: { components: [{ type: 'platform', name: system, 'bom-ref': 'target' }] },
      // The people whose signatures are in the run's directory. The format's own are not used: DSSE signs what is signed.
      ...(signatories.length > 0 && {
        affirmation: {
          statement:
            'Each signatory has signed a statement that contains the hash of this run. The role of the signatory says whether that person reviewed the run or approved it.',
          signatories: signatories.map(({ person, role, file, at }) => ({
            name: person.name,
            role,
            organization: owner,
            externalReference: {
              type: 'attestation',
              url: `${view.name}/${file}`,
              comment: `signed at ${at} with the key ${person.key}`,
            },
          })),
        },
      }),
    },
  })}\n`;
}

/** Conformance is 1 or 0: a drill that was inconclusive shows nothing. Confidence is the share of checks that were proven. */
function attestationOf({ run, outcome, isSatisfied, controls, notChecked }: RunView) {
  const checks = run.drills.flatMap((report) => report.checks);
  const proven = checks.filter(({ result }) => result !== 'unproven').length;
  const unproven = countStatus(checks, 'unproven');
  return {
    summary: outcome,
    assessor: 'assessor',
    map: controls.map(({ id }) => ({
      requirement: `requirement ${id}`,
      [isSatisfied ? 'claims' : 'counterClaims']: [`claim ${id}`],
      conformance: { score: isSatisfied ? 1 : 0, rationale: `${run.verdict}: ${outcome}` },
      confidence: {
        score: checks.length === 0 ? 0 : proven / checks.length,
        rationale:
          `${proven} of ${checks.length} checks compared something` +
          notChecked.map((line) => `; not checked: ${line}`).join('') +
          (unproven > 0 ? '; the others are unproven on the machine that ran the drills' : '') +
          run.drills
            .map(({ name, job }) => (job?.disaster?.notTested ? `; ${name}: ${job.disaster.notTested}` : ''))
            .join(''),
      },
    })),
  };
}

/** What is evidence for a claim, or against it. */
interface Evidence {
  readonly isGood: boolean;
  readonly item: { readonly 'bom-ref': string };
}

function claimOf(name: string, predicate: string, reasoning: string, all: readonly Evidence[]) {
  const refs = (good: boolean): string[] | undefined => {
    const found = all.filter(({ isGood }) => isGood === good).map(({ item }) => item['bom-ref']);
    return found.length > 0 ? found : undefined;
  };
  return {
    'bom-ref': `claim ${name}`,
    target: 'target',
    predicate,
    reasoning,
    evidence: refs(true),
    counterEvidence: refs(false),
  };
}

/** Only the drills' own negative tests support the claim. Checks without one are counter-evidence. */
function evidenceOfChecks({ tried: { tests }, run }: RunView): Evidence[] {
  const found = tests.map(({ check, detected, text }, index) => ({
    isGood: detected,
    item: { 'bom-ref': `evidence check ${index + 1} ${check}`, propertyName: check, description: text },
  }));
  if (run.drills.flatMap(({ checks }) => checks).length === tests.length) return found;
  const name = 'checks without a fault';
  const description = `this run recorded no negative test of its ${tests.length > 0 ? 'other ' : ''}checks`;
  const item = { 'bom-ref': `evidence ${name}`, propertyName: name, description };
  return [...found, { isGood: false, item }];
}

function evidenceOfDrill(
  { name, verdict, reason, endedAt }: Report,
  { name: run, attestations, predicate }: RunView,
): Evidence {
  const review = attestations.findLast(({ role }) => role === 'reviewer');
  const { operator } = predicate.people;
  const item = {
    'bom-ref': `evidence ${name}`,
    propertyName: name,
    description: `${verdict}: ${reason}`,
    data: Object.entries({ report: 'report.json', journal: 'journal.jsonl' }).map(([part, file]) => ({
      name: part,
      contents: { url: `${run}/${name}/${file}` },
      classification: 'restore drill',
    })),
    created: endedAt,
    ...(operator && { author: { name: operator.name } }),
    ...(review && { reviewer: { name: review.person.name } }),
  };
  return { isGood: verdict === 'recovered', item };
}
