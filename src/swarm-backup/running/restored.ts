// The services of a restored swarm: waits for those that should run, and says what has to come first for the others.
import type { Member, TaskInspection } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { commandLine } from '../../support/program/shell.ts';
import { describeMissing, steadyTasks } from '../../lab/swarm/service/convergence.ts';
import { updateByForce } from '../../lab/swarm/service/edit-service.ts';
import { withHold } from '../../lab/swarm/service/hold.ts';
import { permanentErrors } from '../../lab/swarm/service/permanent-errors.ts';
import { hasLasted, isJob } from '../../lab/swarm/service/steady.ts';
import { readProgress, type ServiceProgress } from '../../lab/swarm/service/task-progress.ts';
import type { Manager } from '../engine/manager.ts';
import type { Manifest } from '../file/manifest.ts';
import { type BroughtBack, type Missing, type RestoredSwarm, TASK_LABEL, waitFor } from './containers.ts';
import { whyHostName, whyIdle, whyNodes, whyPaths, whyPort } from './what-comes-first.ts';
import { whyHeld } from './hold-back.ts';
import { whyNetworks, whySettings } from './what-the-host-lacks.ts';
import { afterRollback, hasUnfinishedUpdate } from './unfinished-update.ts';

/** Waits until every service runs as it did when the backup was made, or something else has to come first. */
export async function awaitServices(manager: Manager, restored: RestoredSwarm): Promise<BroughtBack> {
  const { engine } = manager;
  const isPermanent = permanentErrors();
  const notes = new Map<string, string>();
  const missing = await waitFor(manager, 'restored services', async () => {
    const now = await readNow(engine, restored.manifest);
    for (const one of now.services) {
      const { ID, Spec } = one.service;
      if (notes.has(ID) || !isLeftDown(one) || hasUnfinishedUpdate(one.service)) continue;
      if (whyHeld(one.service, now.members)) continue;
      await updateByForce(engine, ID);
      const why =
        'has a restart policy that keeps Swarm from starting it again, so the restore forced an update';
      notes.set(ID, `service ${Spec.Name} ${why}`);
    }
    return listMissing(manager, now, restored, isPermanent);
  });
  return { notes: [...notes.values()], missing };
}

/** Returns what does not run at this moment, and starts nothing. */
export async function lookAtServices(manager: Manager, restored: RestoredSwarm): Promise<Missing[]> {
  const now = await readNow(manager.engine, restored.manifest);
  return listMissing(manager, now, restored, permanentErrors());
}

interface RestoredService extends ServiceProgress {
  /** How many of its tasks ran when the backup was made. */
  readonly ran: number;
  /** Ids of those that ran on this node. */
  readonly ranHere: readonly string[];
  /** How many have to run now: somebody may have scaled it down since, a job may have ended, and a node may be gone. */
  readonly wanted: number;
}

interface Now {
  readonly services: readonly RestoredService[];
  readonly members: readonly Member[];
  /** Whether a task that raft reports as running has its container. */
  readonly isThere: (task: TaskInspection) => boolean;
}

async function readNow(engine: Engine, { node, running }: Manifest): Promise<Now> {
  const [all, containers, members] = await Promise.all([
    readProgress(engine),
    engine.containers.list(),
    engine.nodes.list(),
  ]);
  const here = new Set(containers.map(({ Labels }) => Labels[TASK_LABEL]));
  const ready = new Set(members.filter(({ Status }) => Status.State === 'ready').map(({ ID }) => ID));
  return {
    members,
    // Until a node has joined again, raft reports its tasks as they were. Of another node, only raft is asked.
    isThere: ({ ID, NodeID = '' }) => ready.has(NodeID) && (NodeID !== node.id || here.has(ID)),
    services: all.map((progress) => {
      const { service, desired, finished } = progress;
      // If the file does not say what ran, all desired tasks are expected.
      const before = running?.find(({ id }) => id === service.ID) ?? { running: desired, tasks: [] };
      const places =
        service.Spec.Mode?.Replicated?.Replicas ?? (isJob(service) ? desired : desired + finished.length);
      const wanted = Math.min(before.running, places);
      return { ...progress, ran: before.running, ranHere: before.tasks, wanted };
    }),
  };
}

/** Whether Swarm does not start again what ran on this node. */
function isLeftDown({ service, desired, finished, failed, ranHere, wanted }: RestoredService): boolean {
  if (ranHere.length === 0) return false;
  return service.Spec.Mode?.Replicated
    ? desired - failed.length < wanted
    : [...finished, ...failed].some(({ ID }) => ranHere.includes(ID));
}

async function listMissing(
  manager: Manager,
  { services, members, isThere }: Now,
  restored: RestoredSwarm,
  isPermanent: ReturnType<typeof permanentErrors>,
): Promise<Missing[]> {
  const whyNoNode = async (one: ServiceProgress): Promise<Missing | undefined> =>
    whyHostName(one, restored.manifest, members) ??
    whySettings(one, members) ??
    whyNodes(one, members) ??
    (await whyNetworks(manager.engine, one, restored.manifest));
  const found = services.map(async (one): Promise<(Missing | undefined)[]> => {
    const { ID: id, Spec } = one.service;
    const reason = describeMissing(one, isThere);
    // Called at every look: it counts how long a reason lasts.
    const isFinal = isPermanent(Spec.Name, reason);
    // A program that does not find what it needs after the restart runs for a moment, too.
    const runs = steadyTasks(one, isThere).filter(hasLasted).length >= one.wanted;
    const held = whyHeld(one.service, members, restored.sidecars);
    if (held) {
      const released = { ...one, due: [], service: { ...one.service, Spec: withHold(Spec, false) } };
      return [await whyNoNode(released), held];
    }
    if (runs) return [whyIdle(one, one.ran, reason?.reason)];
    return [
      {
        id,
        reason: `service ${reason?.reason ?? `${Spec.Name} has just started`}`,
        commands: [
          commandLine(['docker', 'service', 'ps', '--no-trunc', Spec.Name]),
          commandLine(['docker', 'service', 'update', '--force', Spec.Name]),
        ],
        isFinal,
        ...((await whyNoNode(one)) ??
          (await whyPort(manager.engine, one, restored)) ??
          whyPaths(one, restored)),
      },
    ];
  });
  const missing = await Promise.all(found);
  const isSidecar = ({ service }: ServiceProgress): number =>
    Number(restored.sidecars?.has(service.Spec.Name) === true);
  // People follow the advice from the top, and backups must resume last.
  return services
    .map((one, index) => ({ ...one, missing: missing[index] ?? [] }))
    .toSorted((a, b) => isSidecar(a) - isSidecar(b))
    .flatMap(({ service, missing }) => missing.flatMap((one) => (one ? afterRollback(one, service) : [])));
}
