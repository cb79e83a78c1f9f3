// The start of a run's evidence, before a lab is opened: the plan on disk, its time-stamp, and an entry in the ledger.
import { hostname } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { writeEarlierResults } from '../../pipeline/report/earlier-results.ts';
import { digestOfContents } from '../../pipeline/verify/trends/remembered.ts';
import { readAccepted } from '../../pipeline/verify/trends/accepted.ts';
import { hideAccepted } from '../../pipeline/verify/trends/directory-names.ts';
import { recordObjectives } from '../../drill/events.ts';
import type { Drill } from '../../drill/plan.ts';
import type { RunOptions } from '../../drill/runtime.ts';
import { digestOfFile } from '../../support/redaction/shown-text.ts';
import { readRecordedText } from '../../drill/recorded-text.ts';
import { DEFAULT_TAGS } from '../../drill/tags.ts';
import { utcNow } from '../../support/clock.ts';
import { reasonOf } from '../../support/errors.ts';
import { keyedDigest } from '../../support/keyed-digest.ts';
import { sha256 } from '../../support/sha256.ts';
import { writeAtomically } from '../../support/write-file.ts';
import { digestOfLists } from './digest-of-lists.ts';
import { nameOfRule } from './format/duration.ts';
import { isEnd, type LedgerEntry } from './format/ledger.ts';
import { FILES_HERE, PLAN_FILE, PLAN_TOKEN_FILE } from './format/files.ts';
import { canonicalJson } from './format/json.ts';
import type { SigningKey } from './format/keys.ts';
import type { PlanRecord, Trigger } from './format/plan.ts';
import { tryAppend } from './ledger/append.ts';
import { collectEarlierResults } from '../history/earlier-results.ts';
import { readHistory } from '../history/history.ts';
import { parseLedger, readLedger, readLedgerText } from '../history/ledger.ts';
import type { LoadedFacts } from './load-facts.ts';
import type { TimeStampAuthority } from './authority.ts';
import { tryStamp } from './time-stamp.ts';

/** What signs and stamps a run, and what people state about it. */
export interface EvidenceTools {
  readonly key: SigningKey | undefined;
  readonly facts: LoadedFacts | null;
  readonly authority: TimeStampAuthority | undefined;
  /** The ledger is on a branch, and the files of the run are not: another machine continues it without them. */
  readonly ledgerOnBranch?: boolean;
}

interface BeginRequest extends EvidenceTools {
  /** The directory of all runs, with the ledger. */
  readonly reports: string;
  /** The run's directory in it. */
  readonly directory: string;
  readonly run: string;
  readonly trigger: Trigger;
  readonly options: Pick<RunOptions, 'seed' | 'size' | 'objectives' | 'engineVersion' | 'shard'>;
  readonly drills: readonly Drill[];
  /** The process that runs the drills, so that it can be recognized: see `ownerOf`. */
  readonly owner: string;
}

/**
 * Writes plan.json, the earlier results of the drills, plan.tsr if there is an authority, and the entry of the start. What fails becomes a warning.
 * @throws only if plan.json itself can't be written: nothing else can be written to the run's directory then either
 */
export async function beginRun(request: BeginRequest) {
  const { reports, key, authority, owner, trigger, ledgerOnBranch = false } = request;
  const warnings: string[] = [];
  const ledger = await readLedger(reports).catch((error: unknown) => {
    warnings.push(`the ledger can't be read: ${reasonOf(error)}`);
    return parseLedger('');
  });
  const plan = await buildPlan(request, ledger);
  const text = canonicalJson(plan);
  const directory = join(reports, plan.directory);
  await writeAtomically(join(directory, PLAN_FILE), text);
  await recordEarlierResults(reports, plan).catch((error: unknown) =>
    warnings.push(`the page of this run will show no trends: ${reasonOf(error)}`),
  );
  const stamped = await tryStamp(authority, Buffer.from(text), 'the plan');
  if (stamped.token) await writeAtomically(join(directory, PLAN_TOKEN_FILE), stamped.token);
  warnings.push(...stamped.warnings);
  const formerly = Object.fromEntries(
    plan.drills.flatMap((one) => (one.formerly === undefined ? [] : [[one.name, one.formerly]])),
  ) as Record<string, string>;
  const missing = await tryAppend(
    reports,
    {
      event: 'start',
      run: plan.run,
      directory: plan.directory,
      plan: sha256(text),
      drills: plan.drills.map(({ name }) => name),
      tags: [...new Set(plan.drills.flatMap(({ tags }) => tags))].sort(),
      pid: process.pid,
      host: hostname(),
      owner,
      onlyHarmless: true,
      lists: await digestOfLists(reports, plan.drills),
      ...(Object.keys(formerly).length > 0 && { formerly }),
      ...(plan.facts?.retention && { keep: plan.facts.retention.keep }),
      rules: plan.facts?.frequency?.map(nameOfRule) ?? [],
      // A machine may have several checkouts.
      files: ledgerOnBranch ? (trigger.url ?? `${hostname()}:${resolve(reports)}`) : FILES_HERE,
    },
    key,
  );
  return {
    plan,
    inLedger: missing.length === 0,
    /** What the outside clock has seen so far, in words. */
    planTime: stamped.seen,
    /** What went wrong, and what to do: the run goes on. */
    warnings: [...warnings, ...missing],
  };
}

async function recordEarlierResults(
  reports: string,
  { directory, drills, options }: PlanRecord,
): Promise<void> {
  // A ledger that can't be read has its own warning.
  const history = await readHistory(reports, await readLedgerText(reports).catch(() => ''));
  const names = drills.map(({ name }) => name);
  await writeEarlierResults(join(reports, directory), collectEarlierResults(history, names, options.size));
}

async function buildPlan(
  { reports, run, directory, trigger, options, drills, facts, key }: BeginRequest,
  { entries, lines, head }: ReturnType<typeof parseLedger>,
): Promise<PlanRecord> {
  const { seed, size, objectives, engineVersion, shard } = options;
  const { notify: _, ...stated } = facts?.facts ?? {};
  return {
    schema: 'swarm-drill/plan@1',
    run,
    directory,
    recordedAt: utcNow(),
    trigger,
    operator: stated.people?.operators?.find((person) => person.key === key?.id)?.name ?? null,
    options: {
      seed,
      size,
      objectives: recordObjectives(objectives),
      engineVersion: engineVersion ?? null,
      shard: shard ? `${shard.index}/${shard.of}` : null,
    },
    drills: await Promise.all(
      drills.map(async ({ name, title, file, plan }) => {
        // The drill says what is wrong with it: it can't compare what came back then.
        const accepted = await readAccepted(file).catch(() => []);
        const contents = await digestOfContents(reports, name);
        const formerly = findFormerName(plan, entries);
        return {
          name,
          title,
          file: relative(process.cwd(), file),
          sha256: digestOfFile(await readRecordedText({ file, plan })),
          tags: [...(plan.tags ?? DEFAULT_TAGS)],
          objectives: recordObjectives({ ...plan.objectives, ...objectives }),
          ...(plan.runbook && {
            runbook: {
              file: relative(process.cwd(), plan.runbook.file),
              sha256: keyedDigest(plan.runbook.sha256),
            },
          }),
          ...(plan.scope && {
            ...plan.scope,
            leftOut: [...plan.scope.leftOut],
            excuses: [...plan.scope.excuses],
          }),
          ...(formerly !== undefined && { formerly }),
          ...(contents !== undefined && { contents }),
          ...(accepted.length > 0 && { accepted: accepted.map(hideAccepted) }),
        };
      }),
    ),
    facts: facts && stated,
    factsSha256: facts?.sha256 ?? null,
    ledger: { entries: lines, head },
  };
}

/** Compares the failure too, because an earlier name may have belonged to the drill of another target. */
function findFormerName(
  { earlierNames, failure, formerly }: Drill['plan'],
  entries: readonly LedgerEntry[],
): string | undefined {
  const hasRun = (name: string): boolean =>
    entries.some(
      (entry) => isEnd(entry) && entry.drills.some((one) => one.drill === name && one.failure === failure),
    );
  return earlierNames?.find(hasRun) ?? formerly;
}
