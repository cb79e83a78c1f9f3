// Checks that the drill proves something: a service has to answer what it can only know from the data. Started on empty volumes, the same stacks
// must not meet the expectations.
import type { Check } from '../../../model/check.ts';
import { EMPTY_VOLUMES_STEP } from '../../../model/empty-volumes-step.ts';
import type { Finding } from '../../../model/finding.ts';
import { notChecked, observed, unproven } from '../../../model/observation.ts';
import { minutes, seconds } from '../../../support/clock.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import { step } from '../../../support/trace.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { isCountable, runsSql } from '../../../databases/recognise.ts';
import { servicesOf, servicesToStart } from '../../deploy/session.ts';
import { type Answered, askAll, sinceStart } from '../expect/ask.ts';
import { proposeLine } from '../expect/proposal.ts';
import { startEmpty } from './empty-stacks.ts';
import { isAmong, keepProof, readProof } from './kept-proof.ts';
import { provenByManifest } from './matches-production.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';
import {
  ABOUT_NEEDS_DATA,
  ABOUT_SERVICES_ASKED,
  ABOUT_UPGRADED_ASKED,
  describeAsked,
  describeProofs,
  describeWorthless,
  found,
} from './wording/without-data.ts';

/** A clear answer counts sooner than with data. An application that sets itself up for the first time must not seem to need its data. */
const PATIENCE = {
  patience: seconds(10),
  failure: seconds(30),
  silence: minutes(3),
  crashes: minutes(1),
};

/** Returns none if there is no expectation or one is not met: the drill already has its result then. */
export function needsData(
  restored: RestoredStacks,
  { drillFile, spare = async () => restored }: CheckContext,
): Check[] {
  const { answers, session } = restored;
  // A database server has shown with its counts that it reads the data.
  const upgraded = servicesToStart(session).filter((one) => one.replaces !== undefined && !isCountable(one));
  if (answers.some(({ reply }) => !reply.holds)) return [];
  if (answers.length === 0) return upgraded.length > 0 ? [upgradedAsked(restored, upgraded, () => [])] : [];
  /** Names of the expectations that hold without any data; empty until the first check has asked. */
  let worthless: readonly string[] = [];
  const proofs = (): Answered[] =>
    answers.filter(({ question }) => question.seesOnlyCopies !== true && !worthless.includes(question.name));
  return [
    {
      kind: 'needs-data',
      ...ABOUT_NEEDS_DATA,
      required: true,
      covers: [],
      async observe() {
        // Before the volumes are emptied.
        const ofManifest = await provenByManifest(restored);
        worthless = await findWorthless(restored, drillFile, spare);
        const { length } = proofs();
        if (length === 0) return ofManifest ?? unproven(explainNoProof(restored, worthless));
        return observed({
          compared: length,
          differences: [],
          detail: describeProofs(length, answers.length),
          excluded: worthless.map((name) => ({ what: describeWorthless(name), count: 1 })),
        });
      },
    },
    upgraded.length > 0 ? upgradedAsked(restored, upgraded, proofs) : servicesAsked(restored, proofs),
  ];
}

/** Names services whose data came back, and which may ignore it: no expectation has asked them. */
const servicesAsked = (restored: RestoredStacks, proofs: () => readonly Answered[]): Check => ({
  kind: 'services-asked',
  ...ABOUT_SERVICES_ASKED,
  required: false,
  covers: [],
  async observe() {
    const { session } = restored;
    const asked = proofs().flatMap(({ question }) => question.services.map(({ fullName }) => fullName));
    // A database that speaks SQL has counted its rows when they came back.
    const others = servicesWithData(restored).filter((service) => !runsSql(service));
    if (others.length === 0) return notChecked(found('only-sql-data-restored'));
    const silent = others.filter(({ fullName }) => !asked.includes(fullName));
    if (silent.length === 0)
      return observed({ compared: others.length, differences: [], detail: describeAsked(others.length) });
    const services = silent.map((service) => nameOf(service, session.stacks));
    // Where nothing was asked at all, the check before has the line for it.
    const proposal = proofs().length === 0 ? undefined : proposeLine(silent);
    return unproven(found('service-has-no-expectation', { services, proposal }));
  },
});

/** A rehearsal is about these services, so it proves nothing until each has answered with the data. */
const upgradedAsked = (
  { session }: RestoredStacks,
  upgraded: readonly ServiceFacts[],
  proofs: () => readonly Answered[],
): Check => ({
  kind: 'services-asked',
  ...ABOUT_UPGRADED_ASKED,
  required: true,
  covers: [],
  async observe() {
    const asked = proofs().flatMap(({ question }) => (question.onlyConnects ? [] : question.services));
    const doubts = upgraded
      .filter(({ fullName }) => !asked.some((one) => one.fullName === fullName))
      .map((service) =>
        found('upgraded-service-not-asked', {
          subject: nameOf(service, session.stacks),
          image: service.image,
          proposal: proposeLine([service]),
        }),
      );
    const { length: compared } = upgraded;
    return doubts.length > 0
      ? unproven(doubts)
      : observed({ compared, differences: [], detail: describeAsked(compared) });
  },
});

function servicesWithData({ session, targets, runbook }: RestoredStacks): ServiceFacts[] {
  // Nobody knows which volumes a runbook has filled.
  if (runbook)
    return servicesOf(session).filter(({ mounts }) => mounts.some(({ kind }) => kind === 'volume'));
  const fromBackup = targets.filter(({ kind }) => kind === 'files' || kind === 'dump');
  const names = fromBackup.flatMap(({ services }) => services);
  return servicesOf(session).filter(({ fullName }) => names.includes(fullName));
}

function explainNoProof(restored: RestoredStacks, worthless: readonly string[]): Finding {
  const { answers, session } = restored;
  const withData = servicesWithData(restored);
  const proposal = proposeLine(withData.length > 0 ? withData : servicesOf(session));
  if (worthless.length === answers.length)
    return found('expectations-pass-without-data', { expectations: answers.length, proposal });
  const expectations = answers.map(({ question: { name, claim } }) => ({
    claim,
    passesWithoutData: worthless.includes(name),
  }));
  return found('expectations-check-only-files', { expectations, proposal });
}

/** Returns the names of the expectations that are met tonight, and would be without any data. */
async function findWorthless(
  restored: RestoredStacks,
  drillFile: string,
  spare: () => Promise<RestoredStacks>,
): Promise<readonly string[]> {
  const { answers } = restored;
  let holding = await readProof(restored, drillFile);
  if (!holding) {
    const longest = Math.max(...answers.map((one) => one.seconds));
    holding = await askWithoutData(await spare(), longest);
    await keepProof(restored, drillFile, holding);
  }
  return answers
    .filter(({ question: { name }, reply }) => reply.allowsNothing === true || isAmong(name, holding))
    .map(({ question }) => question.name);
}

/**
 * Starts the stacks on empty volumes, unless they run there already, and returns the names of the expectations that hold.
 * @param longest seconds until one was answered with the data
 */
async function askWithoutData(emptied: RestoredStacks, longest: number): Promise<readonly string[]> {
  // Longer than with its data: it has to set up what is missing.
  const limit = seconds(scaled(seconds(PATIENCE.silence + 30)) + 2 * longest);
  return step(EMPTY_VOLUMES_STEP, async () => {
    const { startedAt: since } = await startEmpty(emptied);
    const asked = emptied.questions.map((one) => ({
      ...one,
      ask: () => (one.askWithoutData ?? one.ask)(),
    }));
    const empty = await askAll(emptied.session.swarm, asked, limit, sinceStart(PATIENCE, since));
    return empty.filter(({ reply }) => reply.holds).map(({ question }) => question.name);
  });
}
