// Builds the predicate of a run's statement from its reports, its plan and the ledger up to the run's start.
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Run } from '../../../pipeline/report/schema.ts';
import { sha256 } from '../../../support/sha256.ts';
import type { EvidenceTools } from '../begin-run.ts';
import { describeProgram } from '../../../support/version.ts';
import { PLAN_TOKEN_FILE } from '../format/files.ts';
import { canonicalJson } from '../format/json.ts';
import { readPlan } from '../format/plan.ts';
import { EvidencePredicate } from '../format/predicate.ts';
import { plansOf, type StoredRun } from '../format/run.ts';
import { readHistory } from '../../history/history.ts';
import { readLedgerText } from '../../history/ledger.ts';
import { NO_OUTSIDE_TIME } from '../time-stamp.ts';
import { findAborted, measureCadence } from './cadence.ts';
import { readFaults, wasMadeFor } from './faults.ts';
import { SELF_TESTS } from './negative-tests.ts';
import { buildResult, buildScope, CLOCK, listBackups, listFindings } from './results.ts';

/** A run whose reports are written: nothing changes them from now on. */
export interface SealRequest extends Pick<EvidenceTools, 'key' | 'authority'> {
  /** The ledger is in its parent. */
  readonly directory: string;
  readonly run: Run;
  /** What the outside clock has seen of the plan, in words. Default: that nothing was asked. */
  readonly planTime?: string | undefined;
  /** The runs that this one was merged from. It has no plan then, and its facts are theirs. */
  readonly merged?: readonly StoredRun[];
  /** Why another program than the one that ran the drills seals the run. */
  readonly late?: string | undefined;
  /** False: the ledger is left as it is. Default true. */
  readonly ledger?: false;
}

export async function buildPredicate(request: SealRequest): Promise<EvidencePredicate> {
  const { directory, run, key, authority, planTime, merged, late } = request;
  const plan = await readPlan(directory);
  const token = await readFile(join(directory, PLAN_TOKEN_FILE)).catch(() => undefined);
  const faults = await readFaults();
  const id = plan?.run ?? randomBytes(8).toString('hex');
  const reports = dirname(directory);
  const history = await readHistory(reports, await readLedgerText(reports).catch(() => ''));
  const { entries, lines, head } = history.ledger();
  const start = entries.findLast((entry) => entry.event === 'start' && entry.run === id);
  const before = start ? entries.filter(({ entry }) => entry < start.entry) : entries;
  const plans = plan ? [plan] : (merged ?? []).flatMap(plansOf);
  const facts = plans.find((one) => one.facts)?.facts ?? {};
  const environments = run.drills.flatMap(({ environment }) => environment ?? []);
  const checks = run.drills.flatMap((report) => report.checks);
  const distinct = (values: readonly string[]): string[] => [...new Set(values)].sort();
  return EvidencePredicate.parse({
    schema: 'swarm-drill/evidence@1',
    identity: {
      run: id,
      directory: basename(directory),
      tool: distinct(environments.map(({ tool }) => tool)).join('; ') || 'unknown',
      commit: distinct(environments.map(({ commit }) => commit)).join('; ') || 'unknown',
      writtenBy: await describeProgram(),
      system: facts.system ?? null,
      owner: facts.owner ?? null,
      policy: facts.policy ?? null,
      controls: facts.controls ?? [],
      frequency: facts.frequency ?? [],
      ...(facts.pauses && { pauses: facts.pauses }),
    },
    scope: buildScope(run, facts.exclusions ?? []),
    backup: listBackups(run),
    plan: {
      sha256: plan?.digest ?? null,
      recordedAt: plan?.recordedAt ?? null,
      trigger: plan?.trigger ?? null,
      drills: plans.flatMap(({ drills }) => drills),
      objectivesSource: facts['objectives-source'] ?? null,
      token: token ? sha256(token) : null,
      merged: merged?.map(describePart) ?? null,
    },
    people: {
      operator: facts.people?.operators?.find((person) => person.key === key?.id) ?? null,
      approval: 'by attestation',
    },
    results: {
      ...run,
      clock: CLOCK,
      drills: run.drills.map((report) => buildResult(report, faults)),
      faults: faults.filter((fault) => checks.some((check) => wasMadeFor(fault, check))),
      faultsSource: SELF_TESTS,
    },
    exceptions: listFindings(run),
    context: {
      environment: facts.environment ?? null,
      lab: distinct(environments.map(({ lab }) => lab)),
      engines: distinct(
        environments.flatMap(({ engine, nodeEngine, kernel }) => [engine, nodeEngine, kernel]),
      ),
      testData: facts['test-data'] ?? null,
      limits: distinct(run.drills.flatMap(({ artifacts }) => artifacts.flatMap(({ limits }) => limits))),
      lessons: null,
    },
    integrity: {
      previous: plan?.ledger ?? { entries: lines, head },
      start: start ? sha256(canonicalJson(start)) : null,
      cadence: measureCadence(facts, history, run.startedAt),
      aborted: findAborted(before, id),
      outsideTime: {
        plan: planTime ?? (token ? `see ${PLAN_TOKEN_FILE}` : NO_OUTSIDE_TIME),
        signature: key && authority ? `asked of ${authority.url}; the bundle has the token` : NO_OUTSIDE_TIME,
      },
      late: late ?? null,
      retention: facts.retention?.keep ?? null,
    },
  } satisfies EvidencePredicate);
}

/** Names a part as it was called when it was planned. */
const describePart = ({ plan, statement, name }: StoredRun) => ({
  directory: plan?.directory ?? statement?.predicate.identity.directory ?? name,
  run: plan?.run ?? null,
  statement: statement?.digest ?? null,
});
