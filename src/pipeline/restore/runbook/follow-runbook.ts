// Restores the stacks as people do: with their runbook, unchanged, on the manager of an empty swarm.
import type { ProofRow } from '../../../model/disaster.ts';
import { minutes, type Seconds, seconds } from '../../../support/clock.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import { reportFact, step } from '../../../support/trace.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { createExternals } from '../../deploy/externals.ts';
import { copyFiles } from '../../deploy/host-files.ts';
import { putFiles } from '../bring-files.ts';
import type { FoundInStores } from '../restore-stacks.ts';
import type { RestoredData, RestoredEntry } from '../restored-data.ts';
import { type OnArtifact, withRecord } from '../../locate/find-stored.ts';
import { servicesOf, type Session } from '../../deploy/session.ts';
import { factOf } from './fact.ts';
import type { Foreign } from './foreign.ts';
import { findTrouble, isComplete, stoppedError, type Trouble } from './judge.ts';
import type { BroughtAlong } from '../../scripts/brought-along.ts';
import type { PlannedRunbook } from './plan.ts';
import { type Ended, runOnManager } from './run.ts';
import { withoutPlaced } from './said.ts';
import { NOTHING_SERVED, type Served } from './serve-backups.ts';
import { startServices } from './start-services.ts';
import { pathOf, withoutOldBackup } from './old-backup.ts';
import { WORKS_AGAIN } from './wording.ts';

export interface FollowedRunbook {
  readonly runbook: PlannedRunbook;
  readonly broughtAlong: BroughtAlong;
  readonly data: RestoredData;
  readonly trouble: readonly Trouble[];
  /** Follows it once more on the same swarm. The data is not the same afterwards. */
  readonly worksAgain: () => Promise<boolean>;
}

const LONGEST_SILENCE = minutes(10);

/**
 * 1. Puts the backup where the runbook looks for it, and what people bring to the manager.
 * 2. Starts the services, if it expects them to run.
 * 3. Runs it.
 * 4. Starts the services, if it leaves that to people.
 * @param options.limit RTO of the drill, if it has one
 * @throws DrillError `runbook-stopped`: a finding, unless the lab can't do what a line wants
 */
export async function followRunbook(
  session: Session,
  { stored, externals }: Pick<FoundInStores, 'stored' | 'externals'>,
  {
    runbook,
    broughtAlong,
    foreign,
    limit,
    onArtifact,
    starts,
    startsAfter,
    served = NOTHING_SERVED,
  }: {
    readonly runbook: PlannedRunbook;
    readonly broughtAlong: BroughtAlong;
    readonly foreign: readonly Foreign[];
    readonly limit: Seconds | undefined;
    readonly onArtifact: OnArtifact;
    /** As `commandToStart` returns it. */
    readonly starts: string | undefined;
    readonly startsAfter?: string | undefined;
    readonly served?: Served | undefined;
  },
): Promise<FollowedRunbook> {
  const entries = new Map<string, RestoredEntry>(served.entries);
  served.artifacts.forEach(onArtifact);
  await createExternals(session.swarm, [], externals);
  for (const one of stored) {
    const { target } = one;
    if (target.kind === 'files' && !entries.has(target.name))
      await step(`put the backup into ${target.name}`, async () => {
        const arrived = await putFiles(session, withRecord({ ...one, target }, onArtifact));
        entries.set(target.name, { ...arrived, kind: 'files' });
      });
  }
  await bring(session, runbook, withoutOldBackup(broughtAlong, runbook, stored));
  const limits = { patience: seconds(Math.min(scaled(LONGEST_SILENCE), limit ?? Infinity)), limit };
  const paths = [...stored.flatMap(({ target }) => pathOf(target)), ...Object.keys(runbook.fields.place)];
  const follow = async (script = runbook): Promise<Ended> =>
    withoutSaid(await runOnManager(session, script, { paths, limits, reach: served.reach }), broughtAlong);
  if (starts !== undefined)
    await step('start the services without data', () =>
      startServices(session, runbook, { field: 'starts-empty', command: starts }, follow),
    );
  const ended = await step(`follow ${runbook.name}`, () => follow());
  const trouble = findTrouble(runbook, ended);
  reportFact({ event: 'runbook', ...factOf(runbook, ended, trouble, foreign) });
  const worksAgain = async (): Promise<boolean> => {
    if (ended.stopped !== undefined || trouble.some(({ isOfLab }) => isOfLab)) return false;
    const again = await step(`follow ${runbook.name} a second time`, () => follow());
    return isComplete(runbook, again) && findTrouble(runbook, again).length === 0;
  };
  if (!isComplete(runbook, ended)) {
    const missing = ended.stopped === 'hangs' ? await findMissing(session) : undefined;
    const remark = (await worksAgain()) ? WORKS_AGAIN : missing;
    throw stoppedError(trouble, remark);
  }
  if (startsAfter !== undefined)
    await step('start the services', () =>
      startServices(session, runbook, { field: 'starts-after', command: startsAfter }, follow),
    );
  const data = { entries, differences: [...served.differences, ...ended.differences] };
  return { runbook, broughtAlong, trouble, worksAgain, data };
}

function withoutSaid(ended: Ended, { secrets }: BroughtAlong): Ended {
  const { traced, said } = ended;
  const failures = traced.failures.map((one) => ({
    ...one,
    ...(one.said !== undefined && { said: withoutPlaced(one.said, secrets) }),
    ...(one.told !== undefined && { told: withoutPlaced(one.told, secrets) }),
  }));
  return { ...ended, said: withoutPlaced(said, secrets), traced: { ...traced, failures } };
}

/** Why a service does not run, which a runbook may wait for. */
async function findMissing({ swarm }: Session): Promise<string | undefined> {
  const { engine } = await swarm.manager();
  for (const { Spec } of await engine.services.list()) {
    const reason = await swarm.explainMissing(Spec.Name);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

/** Shows that the new swarm runs nothing of production: what runs later has been started by the runbook. */
export async function proveNothingRuns(session: Session): Promise<ProofRow[]> {
  const { engine } = await session.swarm.manager();
  const there = (await engine.services.list()).map(({ Spec }) => Spec.Name);
  const rowOf = (what: string, id: string, isThere: boolean): ProofRow => ({
    what,
    id,
    before: 'in production',
    after: isThere ? 'in production' : 'not in the new swarm',
  });
  const known = servicesOf(session);
  if (known.length === 0) return [rowOf('services', 'all', there.length > 0)];
  return known.map(({ name, fullName }) => rowOf(name, fullName, there.includes(fullName)));
}

/** Also where the drill does not say so, the runbook itself is there. */
async function bring(
  { swarm }: Session,
  { path, file, script, steps, fields }: PlannedRunbook,
  { files, values }: BroughtAlong,
): Promise<void> {
  const isAsWritten = steps.length === 0 && fields.values === undefined;
  const own = isAsWritten ? [{ path, from: file, mode: 0o755 }] : [];
  await copyFiles(swarm.nodes[0] as Node, [...files.filter((one) => one.path !== path), ...own], {
    ...values,
    ...(!isAsWritten && { [path]: script }),
  });
}
