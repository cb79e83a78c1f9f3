// Pauses the nodes of a restored swarm, so that they take no task until its services are held back.
import type { Member, MemberSpec } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { editMember } from '../../lab/swarm/membership.ts';

/** The label of the nodes that a restore has paused. */
export const PAUSED = 'swarm-drill.paused';
export const isPaused = ({ Spec }: Member): boolean => PAUSED in (Spec.Labels ?? {});

const editNode = (engine: Engine, id: string, edit: (spec: MemberSpec) => MemberSpec): Promise<unknown> =>
  editMember({ manager: async () => ({ engine }) }, id, edit);

/** This node first: it is the only one that is ready. */
export async function pauseNodes(engine: Engine, self: string): Promise<void> {
  const pause = (spec: MemberSpec): MemberSpec =>
    spec.Availability === 'active'
      ? { ...spec, Availability: 'pause', Labels: { ...spec.Labels, [PAUSED]: '' } }
      : spec;
  await editNode(engine, self, pause);
  for (const { ID } of await engine.nodes.list()) if (ID !== self) await editNode(engine, ID, pause);
}

export async function resumeNodes(engine: Engine): Promise<void> {
  for (const { ID } of (await engine.nodes.list()).filter(isPaused))
    await editNode(engine, ID, ({ Labels: { [PAUSED]: _, ...Labels } = {}, ...spec }) => ({
      ...spec,
      Labels,
      Availability: 'active',
    }));
}
