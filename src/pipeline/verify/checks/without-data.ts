// Checks that the drill proves something: a service has to answer what it can only know from the data. Started on empty volumes, the same stacks
// must not meet the expectations.
import { advised } from '../../../model/advised-text.ts';
import { type Check, notChecked } from '../../../model/check.ts';
import { EMPTY_VOLUMES_STEP } from '../../../model/empty-volumes-step.ts';
import { minutes, seconds } from '../../../support/clock.ts';
import { count } from '../../../support/count.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import { step } from '../../../support/trace.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { runsSql } from '../../../databases/recognise.ts';
import { servicesOf } from '../../deploy/session.ts';
import { type Answered, askAll, sinceStart } from '../expect/ask.ts';
import { adviseExpectation } from '../expect/proposal.ts';
import { startEmpty } from './empty-stacks.ts';
import { isAmong, keepProof, readProof } from './kept-proof.ts';
import { provenByManifest } from './matches-production.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';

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
  const { answers } = restored;
  const hasResult = answers.length === 0 || answers.some(({ reply }) => !reply.holds);
  if (hasResult) return [];
  /** Names of the expectations that hold without any data; empty until the first check has asked. */
  let worthless: readonly string[] = [];
  const proofs = (): Answered[] =>
    answers.filter(({ question }) => question.seesOnlyCopies !== true && !worthless.includes(question.name));
  return [
    {
      kind: 'needs-data',
      name: 'the expectations depend on the restored data',
      required: true,
      doesNotProve:
        'that the expectations notice partly missing data, or that a command queries its service rather than only reading files',
      covers: [],
      async observe() {
        // Before the volumes are emptied.
        const ofManifest = await provenByManifest(restored);
        worthless = await findWorthless(restored, drillFile, spare);
        const { length } = proofs();
        if (length === 0) return ofManifest ?? { unproven: explainNoProof(restored, worthless) };
        return {
          compared: length,
          differences: [],
          detail: `${length} of ${answers.length} depend on a service with restored data`,
          excluded: worthless.map((name) => ({
            what: `${name} holds without any data`,
            count: 1,
          })),
        };
      },
    },
    servicesAsked(restored, proofs),
  ];
}

/** Names services whose data came back, and which may ignore it: no expectation has asked them. */
const servicesAsked = (restored: RestoredStacks, proofs: () => readonly Answered[]): Check => ({
  kind: 'services-asked',
  name: 'each non-SQL service with restored data has an expectation',
  required: false,
  doesNotProve: 'that they can use all of it',
  covers: [],
  async observe() {
    const { session } = restored;
    const asked = proofs().flatMap(({ question }) => question.services.map(({ fullName }) => fullName));
    // A database that speaks SQL has counted its rows when they came back.
    const others = servicesWithData(restored).filter((service) => !runsSql(service));
    if (others.length === 0)
      return notChecked('does not apply, because all the restored files and dumps belong to SQL databases');
    const silent = others.filter(({ fullName }) => !asked.includes(fullName));
    if (silent.length === 0)
      return { compared: others.length, differences: [], detail: count(others.length, 'service') };
    const names = silent.map((service) => nameOf(service, session.stacks)).join(', ');
    const whose = silent.length === 1 ? 'its' : 'their';
    const gap = `no expectation checks that the ${silent.length === 1 ? 'service' : 'services'} ${names} can read ${whose} data`;
    // Where nothing was asked at all, the check before has the line for it.
    return { unproven: proofs().length === 0 ? gap : advised(gap, adviseExpectation(silent)) };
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

function explainNoProof(restored: RestoredStacks, worthless: readonly string[]): string {
  const { answers, session } = restored;
  const withData = servicesWithData(restored);
  const advice = adviseExpectation(withData.length > 0 ? withData : servicesOf(session));
  if (worthless.length === answers.length) {
    const all =
      answers.length === 1
        ? 'the only expectation of the drill also passes'
        : `all ${answers.length} expectations also pass`;
    return advised(
      `${all} without any data, so nothing shows that the application can use the restored data`,
      advice,
    );
  }
  const reasons = answers.map(({ question: { name, claim } }) =>
    worthless.includes(name)
      ? `expectation "${claim}" also passes without any data`
      : `expectation "${claim}" checks only that files exist`,
  );
  return advised(
    `nothing shows that the application can use the restored data, because ${reasons.join(', and ')}`,
    advice,
  );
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
