// Points 2 and 3: an outside clock saw the plan before the first step, and the end after the last one.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BUNDLE_FILE, PLAN_FILE, PLAN_TOKEN_FILE } from '../../format/files.ts';
import { attempt, type Read } from '../../format/json.ts';
import type { StoredRun } from '../../format/run.ts';
import { type TokenTime, verifyToken } from '../../format/token.ts';
import type { Pinned } from '../pinned.ts';
import type { RenderedDrill } from '../render.ts';
import type { Findings } from '../result.ts';

/** Verifies both tokens of a run. Null for one that is missing. */
function readTimes({ files, path, statement }: StoredRun, { timeAuthority }: Pinned) {
  const read = (file: string): Buffer => readFileSync(join(path, file));
  const { token, signature } = statement?.bundle ?? {};
  return {
    plan:
      timeAuthority && files.includes(PLAN_TOKEN_FILE)
        ? attempt(PLAN_TOKEN_FILE, () => verifyToken(read(PLAN_TOKEN_FILE), read(PLAN_FILE), timeAuthority))
        : null,
    end:
      timeAuthority && token && signature
        ? attempt(BUNDLE_FILE, () => verifyToken(token, signature, timeAuthority))
        : null,
  };
}

export function checkTimeStamps(run: StoredRun, pinned: Pinned, findings: Findings): void {
  const hasTokens = run.files.includes(PLAN_TOKEN_FILE) || Boolean(run.statement?.bundle?.token);
  if (!pinned.timeAuthority)
    return findings.cannotShow(
      hasTokens
        ? 'has time-stamps; pass the certificates of their authority with --tsa-chain'
        : 'the run has no time-stamps from an authority, so its times rely on the clock of the machine that ran it',
    );
  const { plan, end } = readTimes(run, pinned);
  const check = (name: string, file: string, time: Read<TokenTime> | null): void => {
    if (!time) findings.cannotShow(`${file}: the ${name} has no time-stamp from an authority`);
    else if (!time.ok) findings.fail(time.problem);
    else findings.see(`${file}: ${format(time.value.at)} by ${time.value.authority}`);
  };
  // A merged run has no plan of its own: its parts have theirs.
  if (run.merged.length === 0) check('plan', PLAN_TOKEN_FILE, plan);
  check('end', BUNDLE_FILE, end);
}

/** @param all drills of the run, or of the one that it was merged into */
export function checkOrder(
  run: StoredRun,
  all: readonly RenderedDrill[],
  pinned: Pinned,
  findings: Findings,
): void {
  const { plan, end } = readTimes(run, pinned);
  const own = all.filter(({ directory }) => run.statement?.subjects.has(`${directory}/journal.jsonl`));
  const drills = own.filter(({ otherVersion }) => otherVersion === null);
  if (!plan?.ok && !end?.ok) return findings.cannotShow('no verified time-stamp: see point 2');
  if (drills.length === 0) return findings.cannotShow('no journal has a time');
  if (drills.length < own.length)
    findings.cannotShow('the times in a journal of another version cannot be read: see point 5');
  const firstStep = Math.min(...drills.map(({ report }) => Date.parse(report.startedAt)));
  const lastStep = Math.max(...drills.map(({ report }) => Date.parse(report.endedAt)));
  if (run.merged.length > 0) findings.see('merged: its plans are in the runs that it was merged from');
  else if (!plan?.ok)
    findings.cannotShow('no verified time-stamp of the plan: it may have been written later');
  else if (plan.value.at - plan.value.accuracy > firstStep)
    findings.fail({
      where: PLAN_TOKEN_FILE,
      what: 'the plan was stamped after the first step: its criteria may have been fitted to the result',
      expected: `before ${format(firstStep)}`,
      got: format(plan.value.at),
    });
  else findings.see(`plan ${format(plan.value.at)}, first step ${format(firstStep)}`);
  if (!end?.ok)
    findings.cannotShow('no verified time-stamp of the end: it may have been signed earlier or later');
  else if (end.value.at + end.value.accuracy < lastStep)
    findings.fail({
      where: BUNDLE_FILE,
      what: 'the end was stamped before the last step: the result was known before it was measured',
      expected: `after ${format(lastStep)}`,
      got: format(end.value.at),
    });
  else findings.see(`last step ${format(lastStep)}, end ${format(end.value.at)}`);
}

const format = (time: number): string => new Date(time).toISOString();
