// Lets the failures of one drill file share the application's first start and its fixtures: the first one seeds and copies, and the others
// start from the copy.
import { NOT_SHARED, type SharedSeed } from '../../../drill/shared-seed.ts';
import { monotonic, seconds } from '../../../support/clock.ts';
import { DrillError, reasonOf } from '../../../support/errors.ts';
import { currentSignal, reportFact, step } from '../../../support/trace.ts';
import { type Context, readCopy } from './copy.ts';
import { type FirstStart, type SeededApp, startAndSeed } from './first-start.ts';
import { awaitHealthy, findObstacle, lookBeforeFixtures, type Origin, takeCopy } from './take-copy.ts';
import { startFromCopy } from './use-copy.ts';

/** A copy saves all of the fixtures' time, but only a part of the first start, because it has to start too. */
const WORTH_A_COPY = { fixtures: seconds(10), withStart: seconds(30) };

const FUNCTION = '`seed` is a function, and no copy has what it keeps in variables or does to the nodes';
const OTHER_FIELDS = 'the failures have read different fields from the drill file';

/** @throws DrillError never a finding. If the copy is at fault, the runner repeats the drill */
export async function seedOnce(context: Context): Promise<SeededApp> {
  const { drill, session, shared } = context;
  if (!shared.decision && !drill.hasSeedFunction) {
    using turn = await shared.takeTurn();
    if (!shared.decision) return await seedForAll(context, turn);
  }
  if (shared.decision?.isShared) {
    if ((await readCopy(shared)).digest === drill.digest) return useCopy(context);
    await shared.decide({ isShared: false, reason: OTHER_FIELDS });
  }
  const app = await startAndSeed(drill, session);
  if (drill.hasSeedFunction && isSlow(app)) await shared.decide({ isShared: false, reason: FUNCTION });
  reportReason(shared);
  return app;
}

const isSlow = ({ seedSeconds, deployedAt }: FirstStart): boolean =>
  seedSeconds >= WORTH_A_COPY.fixtures || monotonic() - deployedAt >= WORTH_A_COPY.withStart;

/** The other failures wait until `turn` is disposed of. */
async function seedForAll(context: Context, turn: Disposable): Promise<SeededApp> {
  const { drill, session, storage, shared } = context;
  const storedFiles = await storage.countFiles();
  const looked = Promise.withResolvers<Omit<Origin, 'storedFiles' | 'app'>>();
  const look = async (): Promise<void> => looked.resolve(await lookBeforeFixtures(session));
  const app = await startAndSeed(drill, session, look).catch(async (error: unknown) => {
    // The others would otherwise fail one after the other.
    await shared.decide({ isShared: false });
    throw error;
  });
  if (!isSlow(app)) {
    await shared.decide({ isShared: false });
    return app;
  }
  const origin = { ...(await looked.promise), storedFiles, app };
  const obstacle = await findObstacle(context, origin);
  if (obstacle !== undefined) {
    await shared.decide({ isShared: false, reason: obstacle });
    reportReason(shared);
    return app;
  }
  const paused = await orUnshared(shared, 'the seeded application could not be copied', () =>
    step('copy the seeded application', () => takeCopy(context, origin), { harness: true }),
  );
  await shared.decide({ isShared: true });
  turn[Symbol.dispose]();
  await awaitHealthy(paused);
  return app;
}

async function useCopy(context: Context): Promise<SeededApp> {
  const { shared } = context;
  const app = await orUnshared(shared, 'the copy differs from the seeded application', () =>
    startFromCopy(context),
  );
  report(
    'the application was started from a copy of its seeded data, which another failure of this file made',
  );
  return app;
}

/** After an error, this drill is repeated, and no other one uses the copy. */
async function orUnshared<T>(shared: SharedSeed, what: string, body: () => Promise<T>): Promise<T> {
  shared.isInvolved = true;
  try {
    return await body();
  } catch (error) {
    currentSignal().throwIfAborted();
    const reason = `${what} (${reasonOf(error)})`;
    await shared.decide({ isShared: false, reason });
    throw new DrillError(reason, { code: NOT_SHARED });
  }
}

function reportReason({ decision }: SharedSeed): void {
  if (decision?.isShared === false && decision.reason !== undefined)
    report(`this failure was seeded separately, because ${decision.reason}`);
}

const report = (sentence: string): void => reportFact({ event: 'adapted', differences: [sentence] });
