// The checks of a drill of a stored backup: has everything arrived, and does the stack answer as expected.
import { isSubstituted } from '../../../lab/named/stand-ins.ts';
import type { CheckKind } from '../../../model/check-kinds.ts';
import type { Check, Observation } from '../../../model/check.ts';
import { type Finding } from '../../../model/finding.ts';
import { observed, unproven } from '../../../model/observation.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { servicesOf, type Session } from '../../deploy/session.ts';
import type { Answered } from '../expect/ask.ts';
import { proposeLine } from '../expect/proposal.ts';
import { describeMissing } from '../../locate/origins/missing-entries.ts';
import { type Arrived, judgeMismatches } from '../../restore/files.ts';
import { warningsOf } from '../../restore/load-dumps.ts';
import type { RestoredEntry } from '../../restore/restored-data.ts';
import { findBreaking } from '../../../project/compose/swarm-changes.ts';
import { findWrongPassword } from './application.ts';
import { unlessEmptyInProduction } from './empty-in-production.ts';
import { provenByManifest } from './matches-production.ts';
import { mayExplain } from './may-explain.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';
import {
  aboutDump,
  aboutFiles,
  aboutTool,
  aboutWarnings,
  describeLoaded,
  describeMatching,
  describeToolRun,
  describeUnpacked,
  found as foundInRestore,
  NO_WARNING,
} from './wording/arrival.ts';
import {
  ABOUT_EXPECTATION,
  ABOUT_NO_EXPECTATION,
  describeOutcome,
  describeWrongAnswer,
  found as foundInAnswer,
  type Outcome,
} from './wording/expectations.ts';

export function checksOfRestore(restored: RestoredStacks): Check[] {
  const entries = [...restored.data.entries];
  return [
    ...entries.flatMap((entry) => allHasArrived(entry, restored)),
    ...entries.flatMap((entry) => dumpIsLoaded(entry, restored)),
    ...entries.flatMap(dumpLoadsWithoutWarning),
    ...entries.flatMap(toolHasRestored),
  ];
}

export const checksOfAnswers = (restored: RestoredStacks, context: CheckContext): Check[] =>
  restored.answers.length === 0
    ? [nothingExpected(restored)]
    : restored.answers.map((one) => answersAsExpected(one, restored, context));

type Named = readonly [name: string, entry: RestoredEntry];

function allHasArrived([name, entry]: Named, restored: RestoredStacks): Check[] {
  if (entry.kind !== 'files' || 'partSeconds' in entry) return [];
  const check = recorded({
    kind: 'files-arrived',
    subject: name,
    ...aboutFiles(name, entry),
    covers: ['volume contents'],
    observation: observeArrival(name, entry),
  });
  return [entry.compared === 0 ? mayBeEmpty(check, restored, name) : check];
}

const mayBeEmpty = (check: Check, restored: RestoredStacks, name: string): Check => ({
  ...check,
  observe: async () => unlessEmptyInProduction(restored, name, await check.observe()),
});

function observeArrival(name: string, { compared, differences, isUnlisted }: Arrived): Observation {
  if (compared === 0)
    return observed({ compared: 1, differences: [foundInRestore('backup-has-no-files', { subject: name })] });
  const { length: mismatched } = differences;
  if (mismatched === 0)
    return isUnlisted
      ? observed({ compared: 1, differences: [], detail: describeUnpacked(compared) })
      : observed({ compared, differences: [], detail: describeMatching(compared) });
  const total = foundInRestore('restored-files-differ', {
    subject: name,
    differingFiles: mismatched,
    files: compared,
  });
  return observed({ compared, mismatched, differences: [...judgeMismatches(name, differences), total] });
}

function dumpIsLoaded([name, entry]: Named, restored: RestoredStacks): Check[] {
  if (entry.kind !== 'dump') return [];
  const { tables, rows, uncounted, isKnownComplete = true } = entry;
  const remarks = isKnownComplete ? [] : [foundInRestore('dump-has-no-end', { subject: name })];
  const doubt =
    entry.unproven ??
    (uncounted === undefined ? undefined : foundInRestore('dump-not-counted', { error: uncounted }));
  const check = recorded({
    kind: 'dump-loaded',
    subject: name,
    ...aboutDump(name),
    covers: ['database rows', 'database roles'],
    observation:
      doubt && (rows > 0 || uncounted !== undefined)
        ? unproven(doubt)
        : observed({
            compared: tables,
            differences: rows > 0 ? [] : [foundInRestore('dump-has-no-rows', { subject: name, tables })],
            detail: describeLoaded(tables, rows),
            excluded: remarks.map(({ text }) => ({ what: text, count: 1 })),
            remarks,
          }),
  });
  return [mayBeEmpty(check, restored, name)];
}

function dumpLoadsWithoutWarning([name, entry]: Named): Check[] {
  if (entry.kind === 'files' || (entry.kind === 'load' && !entry.otherVersion)) return [];
  const warnings = entry.kind === 'dump' ? warningsOf(entry) : [entry.otherVersion ?? []].flat();
  const check = recorded({
    kind: 'dump-without-warning',
    subject: name,
    ...aboutWarnings(name),
    required: false,
    covers: [],
    observation:
      warnings.length > 0
        ? unproven(warnings)
        : observed({ compared: 1, differences: [], detail: NO_WARNING }),
  });
  return [check];
}

function toolHasRestored([name, entry]: Named): Check[] {
  if (entry.kind !== 'load') return [];
  const { program, seconds } = entry;
  const check = recorded({
    kind: 'tool-restored',
    subject: name,
    ...aboutTool(name),
    covers: [],
    observation: observed({ compared: 1, differences: [], detail: describeToolRun(program, seconds) }),
  });
  return [check];
}

type Recorded = Pick<Check, 'name' | 'subject' | 'claim' | 'doesNotProve' | 'covers'> & {
  readonly kind: CheckKind;
  /** Default true. */
  readonly required?: boolean;
  readonly observation: Observation;
};

/** Returns a check of what was seen while the stack was restored. */
const recorded = ({ observation, ...rest }: Recorded): Check => ({
  required: true,
  ...rest,
  observe: async () => observation,
});

function answersAsExpected(answer: Answered, restored: RestoredStacks, context: CheckContext): Check {
  const { name, claim } = answer.question;
  const outcome = outcomeOf(answer, restored.session);
  const doubt = findDoubt(answer, outcome, restored);
  return {
    kind: 'expectation',
    required: true,
    subject: name,
    name,
    claim,
    ...ABOUT_EXPECTATION,
    covers: [],
    async observe() {
      const cause = isBroken(answer.reply) ? await findWrongPassword(restored, context) : undefined;
      if (cause !== undefined)
        return unproven(foundInAnswer('expectation-may-need-password', { ...outcome, cause }));
      return doubt ? unproven(doubt) : judgeAnswer(answer, outcome);
    },
  };
}

/** A page that is not found, or a wrong number, is about the data. */
const isBroken = ({ holds, missing, isServerError }: Answered['reply']): boolean =>
  !holds && (missing !== undefined || isServerError === true);

function outcomeOf({ question, reply }: Answered, { stacks }: Session): Outcome {
  const isServiceDown = reply.missing === 'service';
  const [service, ...others] = question.services;
  const subject = isServiceDown && service && others.length === 0 ? nameOf(service, stacks) : undefined;
  return { subject, isServiceDown, result: reply.found };
}

/** Returns the first reason why the reply may say nothing about the backup. */
function findDoubt(
  { question, reply }: Answered,
  outcome: Outcome,
  { session, targets }: RestoredStacks,
): Finding | undefined {
  if (reply.unasked !== undefined)
    return foundInAnswer('expectation-not-asked', { ...outcome, hint: reply.unasked });
  if (reply.holds) return undefined;
  const asked = question.services.map(({ fullName }) => fullName);
  const change = isBroken(reply) && findBreaking(session.stacks, asked);
  if (change)
    return foundInAnswer('expectation-may-need-compose', { ...outcome, swarmDifference: change.reason });
  // Another version of a database may not start with the user's files.
  const replaced =
    outcome.isServiceDown &&
    servicesOf(session)
      .filter(({ fullName }) => asked.includes(fullName))
      .find(({ image }) => isSubstituted(image, session.swarm.lab.images));
  if (replaced) return foundInAnswer('expectation-may-need-image', { ...outcome, image: replaced.image });
  const { missingEntries = [] } = session;
  if (mayExplain(missingEntries, question, targets))
    return foundInAnswer('expectation-may-need-restore-target', {
      ...outcome,
      missing: describeMissing(missingEntries),
    });
  return (
    question.mayNeed &&
    foundInAnswer('expectation-may-need-other-part', { ...outcome, targets: question.mayNeed })
  );
}

function judgeAnswer({ question: { claim }, reply }: Answered, outcome: Outcome): Observation {
  const { subject, isServiceDown, result } = outcome;
  const failed = (fault: Finding, detail: string): Observation =>
    observed({ compared: 1, differences: [fault], detail });
  if (reply.holds) return observed({ compared: 1, differences: [], detail: result });
  if (reply.missing === undefined)
    return failed(foundInAnswer('expectation-not-met', { claim, result }), describeWrongAnswer(result));
  // Why a service does not run is the whole reason, whatever it was asked.
  const fault = isServiceDown
    ? foundInAnswer('expectation-service-not-ready', { subject, error: result })
    : foundInAnswer('expectation-not-answered', { claim, error: result });
  return failed(fault, describeOutcome(outcome));
}

const nothingExpected = (restored: RestoredStacks): Check => ({
  kind: 'something-expected',
  ...ABOUT_NO_EXPECTATION,
  required: true,
  covers: [],
  observe: async () =>
    (await provenByManifest(restored)) ??
    unproven(
      foundInAnswer('drill-has-no-expectation', { proposal: proposeLine(servicesOf(restored.session)) }),
    ),
});
