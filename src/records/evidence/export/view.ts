// One run as every export shows it: what was signed, and what that means for the controls that evidence.yml names.
import { createHash } from 'node:crypto';
import { describeNotChecked, listNotChecked } from '../../../pipeline/report/check-status.ts';
import { readEarlierResults } from '../../../pipeline/report/earlier-results.ts';
import type { Run } from '../../../pipeline/report/schema.ts';
import { count } from '../../../support/count.ts';
import type { EvidencePredicate } from '../format/predicate.ts';
import { factsOf } from '../format/run.ts';
import { readShownReport, readUnchangedRun } from '../sealed-run.ts';
import { buildResult, listFindings } from '../statement/results.ts';
import { describeCircumstances } from '../verify/red-runs.ts';
import { readReports } from '../verify/reports.ts';
import { buildTried } from './tried.ts';

export type RunView = Awaited<ReturnType<typeof readRunView>>;

/** @param circumstances what has to be known with the result, if the caller knows it already @throws as `readUnchangedRun` */
export async function readRunView(directory: string, circumstances?: readonly string[]) {
  const sealed = await readUnchangedRun(directory);
  const { statement, attestations } = sealed;
  const { digest, bundle } = statement;
  const run = readShownReport(sealed);
  const predicate = run === sealed.report ? statement.predicate : restate(statement.predicate, run);
  const others = run.drills.filter(({ verdict }) => verdict !== 'recovered');
  return {
    name: predicate.identity.directory,
    run,
    predicate,
    people: factsOf(sealed)?.people,
    digest,
    earlier: readEarlierResults(directory),
    circumstances: circumstances ?? describeCircumstances(readReports(directory)).map(({ text }) => text),
    /** Null if the run is unsigned. */
    keyId: bundle?.keyId ?? null,
    /** What people signed. Exports repeat it; `swarm-drill verify` checks the signatures. */
    attestations,
    system: predicate.identity.system ?? 'a Docker Swarm',
    /** Whether the run shows what a control asks for. Inconclusive is not satisfied: nothing was shown. */
    isSatisfied: run.verdict === 'recovered',
    /** Why, in one sentence. */
    outcome:
      others.length === 0
        ? `${count(run.drills.length, 'drill')} recovered`
        : others.map(({ name, verdict, reason }) => `${name}: ${verdict}: ${reason}`).join('; '),
    controls: listControls(predicate),
    tried: buildTried(run),
    notChecked: describeNotChecked(
      run.drills.map(({ name, checks }) => ({ name, notChecked: listNotChecked(checks) })),
    ),
  };
}

/** Returns the statement with the texts of its filtered reports. */
const restate = (predicate: EvidencePredicate, run: Run): EvidencePredicate => ({
  ...predicate,
  results: { ...predicate.results, drills: run.drills.map((report) => buildResult(report, [])) },
  exceptions: listFindings(run),
});

/** Without a mapping there is one objective: that the drills recover. */
const UNMAPPED = {
  name: 'restore drills',
  id: 'restore-drills',
  catalogueId: 'restore-drills',
  evidenceFor: 'that the drills of the run recover within their objectives',
  notEvidenceFor: 'a control of a framework: evidence.yml maps none',
};

/** Returns the controls that evidence.yml maps the drills to. */
function listControls({ identity }: EvidencePredicate) {
  const mapped = identity.controls.map((control) => ({
    name: `${control.framework} ${control.id}`,
    id: toToken(`${control.framework} ${control.id}`),
    /** As its catalogue names it, e.g. `cp-9`. */
    catalogueId: /^[\p{L}_][\p{L}\p{N}._-]*$/u.test(control.id) ? control.id : toToken(control.id),
    evidenceFor: control['evidence-for'] ?? null,
    notEvidenceFor: control['not-evidence-for'] ?? null,
  }));
  return mapped.length > 0 ? mapped : [UNMAPPED];
}

/** Returns a name of XML without a colon, as OSCAL's tokens are. */
export function toToken(text: string): string {
  const token = text
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}.]+/gu, '-')
    .replaceAll(/^-|-$/g, '');
  return /^\p{L}/u.test(token) ? token : `_${token}`;
}

// Identifiers follow from what they identify (UUID version 5, RFC 9562): the same run is exported to the same bytes.

/** Of everything that swarm-drill exports: version 5 of `https://swarm-drill.dev/evidence/v1` in the namespace of URLs. */
const NAMESPACE = uuidV5('https://swarm-drill.dev/evidence/v1', '6ba7b811-9dad-11d1-80b4-00c04fd430c8');

/** Returns the identifier of a part of a run. @param digest of the run's statement @param part e.g. `finding total-loss` */
export const uuidOf = (digest: string, part: string): string => uuidV5(`${digest} ${part}`, NAMESPACE);

export function uuidV5(name: string, namespace: string): string {
  const hash = createHash('sha1')
    .update(Buffer.from(namespace.replaceAll('-', ''), 'hex'))
    .update(name)
    .digest();
  const bytes = hash.subarray(0, 16);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x50;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}
