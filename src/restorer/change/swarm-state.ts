// The state of a swarm, restored with the code of `swarm restore`. Its services would start at once, on empty volumes: so its nodes take no
// task from its first moment on, until each service is held back.
import type { Engine } from '../../lab/engine/engine.ts';
import type { SwarmFile } from '../../pipeline/restore/swarm/file.ts';
import { minutes } from '../../support/clock.ts';
import { count } from '../../support/count.ts';
import { DrillError, hintOf, labFailure, reasonOf } from '../../support/errors.ts';
import { waitUntil } from '../../support/poll.ts';
import { step } from '../../support/trace.ts';
import type { Manager } from '../../swarm-backup/engine/manager.ts';
import { probeSwarm } from '../../swarm-backup/engine/probe.ts';
import { KNOWN_MANAGERS } from '../../swarm-backup/file/node-key.ts';
import { readIntentLog } from '../../swarm-backup/intent-log.ts';
import {
  chooseStrategy,
  preflightRestore,
  readWholeFile,
  requireKeeper,
} from '../../swarm-backup/preflight/restore.ts';
import { restore } from '../../swarm-backup/restore.ts';
import { isPaused, PAUSED, resumeNodes } from '../../swarm-backup/running/paused-nodes.ts';
import { holdService } from '../../lab/swarm/service/hold.ts';
import { dockerOn, type Machine } from '../machine/machine.ts';
import { allServices, type RestoreRequest } from '../plan/request.ts';
import { listRunning } from '../plan/placement.ts';
import { note, type Row, stop } from '../plan/row.ts';

interface OfOperator {
  readonly addressIsFree: boolean | undefined;
  readonly allowsOlderEngine: boolean | undefined;
  readonly keepUnlockKey: ((key: string) => Promise<void>) | undefined;
}

/** Runs `body` with this host as a manager, which needs root. */
export type WithManager = <T>(body: (manager: Manager, options: OfOperator) => Promise<T>) => Promise<T>;

/** Returns undefined if the machine manages the swarm of the file already. */
export async function planState(
  { engine }: Machine,
  file: SwarmFile,
  withManager: WithManager,
): Promise<Row | undefined> {
  const { manifest, unlockKey } = file;
  const goesOn = note(
    'swarm state',
    'an earlier restore of the swarm state is unfinished, and will be completed',
  );
  if ((await engine.info()).Swarm.Cluster?.ID === manifest.cluster.id)
    return (await engine.nodes.list()).some(isPaused) ? goesOn : undefined;
  try {
    return await withManager(async (manager, options) => {
      if ((await readIntentLog(manager.root)).operation) return goesOn;
      const { texts } = await readWholeFile(file);
      requireKeeper(chooseStrategy(manifest, texts, unlockKey), options);
      const wanted = { ...options, manifest, knownManagers: texts.get(KNOWN_MANAGERS), yes: false };
      const { warnings } = await preflightRestore(manager, await probeSwarm(manager.engine), wanted);
      const contents = (['nodes', 'services', 'secrets'] as const).map((kind) =>
        count(manifest.objects[kind].length, kind.slice(0, -1)),
      );
      const what = `will be restored first (${contents.join(', ')}): Docker restarts, and all services are held back. The plan for the data is shown afterwards`;
      return note('swarm state', [what, ...warnings].join('; '));
    });
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    return stop('swarm state', reasonOf(error), hintOf(withoutYes(error)));
  }
}

/** The `--yes` of `swarm restore` replaces a swarm, and that of `restore` only skips a question. */
const withoutYes = (error: unknown): unknown =>
  error instanceof DrillError && error.code === 'swarm-exists'
    ? new DrillError(error.message, {
        code: error.code,
        blame: 'usage',
        hint: 'Use a machine that is not part of a swarm: this command never replaces a swarm. To repair or replace the existing swarm first, see docs/reference/swarm-backup.md.',
      })
    : error;

/** @throws DrillError as `swarm restore`; `nodes-alive` if the stacks still run on other nodes */
export async function restoreState(
  request: RestoreRequest,
  machine: Machine,
  file: SwarmFile,
  withManager: WithManager,
): Promise<void> {
  const { engine } = machine;
  const self = file.manifest.node.id;
  await step('restore the swarm', () =>
    withManager((manager, options) =>
      restore(manager, {
        ...file,
        ...options,
        yes: false,
        force: false,
        pausesNodes: true,
      }),
    ).catch((error: unknown) => {
      throw withoutYes(error);
    }),
  );
  await step('hold the services back', async () => {
    const own = allServices(request).map(({ fullName }) => fullName);
    const alive = await findSurvivors(engine, self);
    if (!request.setsAside && alive.some((name) => own.includes(name)))
      throw await stillRunning(machine, alive);
    for (const { ID, Spec } of await engine.services.list()) {
      // Tasks that still run end only after the next plan, when their data can be set aside.
      if (alive.includes(Spec.Name)) continue;
      // The compose files define them again.
      await (own.includes(Spec.Name) ? engine.services.remove(ID) : holdService(engine, Spec));
    }
    await resumeNodes(engine);
  });
}

/** Returns the names of the services that still run on other nodes. Swarm takes some 30 s to call a node down. */
async function findSurvivors(engine: Engine, self: string): Promise<string[]> {
  await waitUntil(
    'the other nodes',
    async () => {
      const unknown = (await engine.nodes.list()).filter(({ Status }) => Status.State === 'unknown');
      const names = unknown.map(({ Description }) => Description.Hostname).sort();
      return unknown.length === 0 ? { done: true } : { notYet: `${names.join(', ')} may still run` };
    },
    { limit: minutes(5) },
  );
  return [
    ...new Set(
      (await listRunning({ engine })).filter(({ node }) => node !== self).map(({ service }) => service),
    ),
  ];
}

async function stillRunning(machine: Machine, services: readonly string[]): Promise<Error> {
  const resume = (await machine.engine.nodes.list())
    .filter(isPaused)
    .map(({ ID }) =>
      dockerOn(machine, 'node', 'update', '--availability', 'active', '--label-rm', PAUSED, ID),
    );
  return labFailure(
    `the swarm state was restored, but the data was not: other nodes still run ${services.join(', ')}, and their data may be newer than the backup`,
    {
      code: 'nodes-alive',
      hint: `The restore has paused those nodes, so they accept no new tasks. To replace their data with the backup, run the restore command again with --set-aside, which stops these services and moves their data aside. To keep their data instead, reactivate the nodes: ${resume.join('; ')}`,
    },
  );
}
