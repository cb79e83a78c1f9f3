// Pauses the nodes of a restored swarm, so that they take no task until its services are held back.
import type { Member, MemberSpec, TaskSpec } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { editMember } from '../../lab/swarm/membership.ts';
import { startLabel } from '../../lab/swarm/service/hold.ts';
import { seconds } from '../../support/clock.ts';
import { isWaitTimeout, waitUntil } from '../../support/poll.ts';

/** The label of the nodes that a restore has paused. */
export const PAUSED = 'swarm-drill.paused';
export const isPaused = ({ Spec }: Member): boolean => PAUSED in (Spec.Labels ?? {});

const editNode = (engine: Engine, id: string, edit: (spec: MemberSpec) => MemberSpec): Promise<unknown> =>
  editMember({ manager: async () => ({ engine }) }, id, edit);

/** For a swarm whose raft log could not be changed before it started. @param self goes first: it is the only node that is ready */
export async function pauseNodes(engine: Engine, self: string): Promise<void> {
  const listActive = async () => ({
    done: (await engine.nodes.list()).filter(({ Spec }) => Spec.Availability === 'active'),
  });
  const active = await waitUntil('the nodes', listActive);
  for (const { ID } of active.toSorted((a, b) => Number(b.ID === self) - Number(a.ID === self)))
    await editNode(engine, ID, (spec) => ({
      ...spec,
      Availability: 'pause',
      Labels: { ...spec.Labels, [PAUSED]: '' },
    }));
}

/** @param first the id of a node that gets the pending tasks before the others can: their volumes are there */
export async function resumeNodes(engine: Engine, first?: string): Promise<void> {
  const paused = (await engine.nodes.list()).filter(isPaused).map(({ ID }) => ID);
  for (const ids of [paused.filter((id) => id === first), paused.filter((id) => id !== first)])
    if (ids.length > 0) await resume(engine, ids);
}

/** The scheduler needs some 50 ms. */
const TO_SCHEDULE = seconds(5);

/** Returns when the scheduler has looked at the pending tasks again. Until then, their errors are about the pause. */
async function resume(engine: Engine, ids: readonly string[]): Promise<void> {
  const listPending = async (): Promise<string[]> =>
    (await engine.tasks.list({ 'desired-state': ['running'] }))
      .filter(({ Status, Spec }) => Status.State === 'pending' && !isHeld(Spec))
      .map(({ ID, Status }) => `${ID} ${Status.Err}`);
  const before = new Set(await listPending());
  for (const id of ids)
    await editNode(engine, id, ({ Labels: { [PAUSED]: _, ...Labels } = {}, ...spec }) => ({
      ...spec,
      Labels,
      Availability: 'active',
    }));
  const isScheduled = async () =>
    (await listPending()).some((one) => before.has(one)) ? { notYet: 'tasks are pending' } : { done: true };
  await waitUntil('the scheduler', isScheduled, { limit: TO_SCHEDULE }).catch((error: unknown) => {
    if (!isWaitTimeout(error)) throw error;
  });
}

const isHeld = ({ Placement }: TaskSpec): boolean =>
  (Placement?.Constraints ?? []).some((one) => one.includes(startLabel('')));
