// Records the evidence of a run, from its plan to its seal. A failure here prints a warning with advice, and
// never changes a verdict.
import { rm } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import type { Drill } from '../drill/plan.ts';
import { beginRun, type EvidenceTools } from '../records/evidence/begin-run.ts';
import { maySign } from '../records/evidence/format/facts.ts';
import { loadFacts } from '../records/evidence/load-facts.ts';
import { sealRun } from '../records/evidence/seal-run.ts';
import type { SealRequest } from '../records/evidence/statement/build.ts';
import { readSigningKey } from '../records/evidence/read-key.ts';
import { describeOutsideTime } from '../records/evidence/time-stamp.ts';
import { ownerOf } from '../lab/labels.ts';
import { NOTHING_STARTED } from '../formats/released-words.ts';
import { recordRemoval } from '../records/nights/overview/retention.ts';
import type { RunObserver } from '../records/nights/observer.ts';
import { detectTrigger } from '../records/nights/trigger.ts';
import type { Approval } from '../model/approval.ts';
import { noteUnreported } from '../pipeline/report/unreported.ts';
import { writeRunReport } from '../pipeline/report/write.ts';
import { utcNow } from '../support/clock.ts';
import { describeError, reasonOf } from '../support/errors.ts';
import { chooseDigestKey } from '../support/keyed-digest.ts';
import { asReachedHere } from '../support/project.ts';
import { EXIT } from '../terminal/exit-codes.ts';
import type { RunSettings } from './jobs/settings.ts';

export type Print = (text: string) => void;

/** As given on the command line. */
export interface EvidenceOptions {
  readonly signingKey?: string | undefined;
  readonly signingKeyFd?: number | undefined;
  /** The file with people, rules and controls. Default: evidence.yml, if it exists. */
  readonly evidence?: string | undefined;
}

/** @throws DrillError `usage` for a key or a file that is missing or wrong: nothing was started then */
export async function loadEvidenceTools(
  { signingKey, signingKeyFd, evidence }: EvidenceOptions,
  print: Print,
): Promise<EvidenceTools> {
  const facts = await loadFacts(evidence);
  const loaded = await readSigningKey({ file: signingKey, descriptor: signingKeyFd });
  for (const warning of loaded?.warnings ?? []) print(`warning: ${warning}`);
  // Derive the digest key from the signing key, the only secret that all CI jobs share. Its signatures are
  // deterministic.
  chooseDigestKey(loaded?.key.sign(Buffer.from('swarm-drill digest key')).toString('hex'));
  const listed = facts?.facts.people?.operators?.filter(({ key }) => key === loaded?.key.id) ?? [];
  if (listed.length > 0 && !listed.some((person) => maySign(person, utcNow())))
    print(
      `warning: according to evidence.yml, the signing key ${loaded?.key.id} is not valid today, so \`verify\` will fail on this run\n` +
        'what to do: Sign with the current key, or correct `from` and `until` under `people` in evidence.yml.',
    );
  const authority = facts?.facts['time-stamp'];
  // Loaded on demand: its libraries are large, and most runs use no timestamp authority.
  const connected =
    authority && (await import('../records/evidence/authority.ts')).connectAuthority(authority.url);
  return { key: loaded?.key, facts, authority: connected };
}

/** Returns what the pages say about a run with these tools, before anyone has approved or reviewed it. */
export const initialApproval = (
  { key, facts }: Pick<EvidenceTools, 'key' | 'facts'>,
  time: string | null,
  inLedger: boolean,
): Approval => {
  const keyName = facts?.facts.people?.operators?.find((person) => person.key === key?.id)?.name;
  return {
    signed: key ? { keyId: key.id, ...(keyName !== undefined && { keyName }) } : null,
    time,
    inLedger,
  };
};

/**
 * Returns the observer that records the plan and the ledger's start entry. At the end, it writes and signs
 * the reports, and adds the end entry.
 */
export function recordEvidence(
  run: RunSettings,
  drills: readonly Drill[],
  tools: EvidenceTools,
  print: Print,
): RunObserver {
  const { directory, runId } = run;
  let begun: { readonly planTime?: string; readonly inLedger: boolean } = { inLedger: false };
  return {
    async begins() {
      try {
        const { warnings, ...rest } = await beginRun({
          reports: dirname(directory),
          directory: basename(directory),
          run: runId,
          trigger: detectTrigger(),
          options: run,
          owner: ownerOf(process.pid),
          drills,
          ...tools,
        });
        begun = rest;
        for (const warning of warnings) print(`warning: ${warning}`);
      } catch (error) {
        print(
          `warning: the plan of this run was not recorded: ${reasonOf(error)}\nwhat to do: Free disk space in ${directory}, and repeat the run. Without its plan (the list of drills and their objectives), a run is not valid as evidence.`,
        );
      }
    },
    async ended() {
      const { planTime, inLedger } = begun;
      const approval = initialApproval(tools, describeOutsideTime(planTime), inLedger);
      const report = await writeRunReport(directory, approval).catch(async (error: unknown) => {
        console.error(
          `warning: the report of this run is missing: ${reasonOf(error)}\n` +
            asReachedHere(
              `what to do: Free disk space, then write it with \`swarm-drill report ${directory}\`.`,
            ),
        );
        await noteUnreported(directory, reasonOf(error));
      });
      if (!report) return;
      await sealPages({ directory, run: report, planTime, ...tools }, approval, print).catch(
        (error: unknown) =>
          print(
            `warning: this run has no evidence: ${describeError(error)}\n` +
              asReachedHere(
                `what to do: Free disk space, then seal it with \`swarm-drill report ${directory}\`.`,
              ),
          ),
      );
    },
    async failed(error, exitCode) {
      if (exitCode !== EXIT.usage) return;
      await withdraw(run, reasonOf(error), begun.inLedger, tools).catch((failure: unknown) =>
        print(`warning: ${directory} was not removed: ${reasonOf(failure)}`),
      );
    },
  };
}

/**
 * Signs a run whose pages are written, and adds its end to the ledger. The pages claim that the run is in the
 * ledger, so if that step fails, they are corrected and signed again.
 * @throws as `sealRun`
 */
export async function sealPages(request: SealRequest, approval: Approval, print: Print): Promise<void> {
  const { inLedger, warnings } = await sealRun(request);
  for (const warning of warnings) print(`warning: ${warning}`);
  if (inLedger || !approval.inLedger) return;
  const run = await writeRunReport(request.directory, { ...approval, inLedger: false });
  await sealRun({ ...request, run, ledger: false });
}

/** Removes a run that a usage error kept from starting. Its directory contains only the plan. */
async function withdraw(
  { directory, runId: run }: RunSettings,
  reason: string,
  inLedger: boolean,
  { key }: EvidenceTools,
): Promise<void> {
  await rm(directory, { recursive: true });
  if (!inLedger) return;
  const removal = { run, directory: basename(directory), statement: null };
  await recordRemoval(dirname(directory), { ...removal, reason: `${NOTHING_STARTED}${reason}` }, key);
}
