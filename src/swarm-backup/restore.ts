// Restores one manager from a swarm file, and puts the old state back when that fails.
import { monotonic, utcNow } from '../support/clock.ts';
import { DrillError, finding, reasonOf } from '../support/errors.ts';
import { currentSignal, step } from '../support/trace.ts';
import {
  type BroughtBack,
  type Container,
  type Missing,
  type RestoredSwarm,
  type Sidecars,
  startContainers,
} from './running/containers.ts';
import { describeEmptyStarts, findEmptyBinds } from './running/empty-binds.ts';
import { holdBack } from './running/hold-back.ts';
import type { VolumesHere } from './running/local-volumes.ts';
import { isPaused } from './running/paused-nodes.ts';
import { unpinServices } from './running/pin.ts';
import { awaitServices, lookAtServices } from './running/restored.ts';
import { compareWithManifest } from './describe-swarm.ts';
import { type Manager, runShielded } from './engine/manager.ts';
import { KNOWN_MANAGERS, SWARM } from './file/node-key.ts';
import { type ManagerProbe, probeSwarm, type SwarmProbe } from './engine/probe.ts';
import type { Manifest } from './file/manifest.ts';
import { readIntentLog, type RestoreOperation, stampOf, writeIntentLog } from './intent-log.ts';
import {
  chooseStrategy,
  type OpenableFile,
  preflightRestore,
  readWholeFile,
  requireKeeper,
  type RestoreStrategy,
  strategyOf,
} from './preflight/restore.ts';
import { recoverInterrupted, undoOperation } from './undo.ts';
import { restartSwarm, swapDirectories, unpackToStaging } from './replace.ts';

interface RestoreRequest extends OpenableFile {
  /** Replace an existing swarm. */
  readonly yes: boolean;
  /** Restore a file again that is already restored, and lose what has changed since. */
  readonly force: boolean;
  /** Believe that no other machine has the address of the manager, whatever the network says. */
  readonly addressIsFree?: boolean | undefined;
  readonly unlockKey?: string | undefined;
  /**
   * Takes the new unlock key that a swarm of several autolocked managers gets. Called once, before the restore counts as done. Left
   * out, such a file is refused: the key would be lost.
   */
  readonly keepUnlockKey?: ((key: string) => Promise<void>) | undefined;
  /** Accept that the engine drops the settings that only the newer engine of the backup knows. */
  readonly allowsOlderEngine?: boolean | undefined;
  /**
   * Holds back the backup sidecars and the services that lack their volumes, and waits until the others run. Left out by drills, which
   * first restore nodes and volumes.
   */
  readonly awaitsServices?: { readonly findSidecars: (manager: Manager) => Promise<Sidecars> };
  /** Leaves the nodes paused from the first moment of the restored swarm, for a caller that holds services back itself. */
  readonly pausesNodes?: boolean;
}

export interface RestoreResult {
  readonly manifest: Manifest;
  /** The file was already restored, and was not restored again. */
  readonly alreadyRestored: boolean;
  readonly strategy: RestoreStrategy['by'];
  /** Whether the swarm has a new unlock key, which `keepUnlockKey` was called with. */
  readonly hasNewUnlockKey: boolean;
  /** Which swarm was here before, and whether it was newer than the file; undefined if none was replaced. */
  readonly replaced: string | undefined;
  /** Path of the old swarm directory; undefined when it was removed since. */
  readonly previous: string | undefined;
  /** Seconds from stopping the engine to the end of the comparison with the manifest. */
  readonly seconds: number;
  readonly warnings: readonly string[];
  /** The interrupted operation that was undone first. */
  readonly recovered: string | undefined;
  /** Services that can't run yet, or not with their data; of a file that was already restored, all that do not run. */
  readonly waiting: readonly Missing[];
  /** `not-back`: the file is restored, and something does not run that should. */
  readonly failure: DrillError | undefined;
}

/**
 * 1. Undoes an operation that was interrupted, checks every byte of the file, and that this machine may be restored from it.
 * 2. Unpacks the copy next to the swarm directory, stops the engine, exchanges the two, starts the engine.
 * 3. Makes the node a manager again, compares the swarm with the manifest, and starts the containers that ran here and are not tasks.
 * 4. Holds back the backup sidecars and the services that lack their volumes, and waits for the others.
 * @throws DrillError; the old state is back in its place, unless the code is `not-rolled-back` or the message says that the swarm was restored
 */
export async function restore(manager: Manager, request: RestoreRequest): Promise<RestoreResult> {
  const { root } = manager;
  const recovered = await recoverInterrupted(manager, 'restore');
  const { manifest, texts } = await step('check the whole file', () => readWholeFile(request));
  const probe = await step('probe the swarm', () => probeSwarm(manager.engine));
  const { restored } = await readIntentLog(root);
  const here = { manifest, before: request.awaitsServices ? await root.list('volumes') : [] };
  if (!request.force && restored?.id === manifest.id && isSameManager(probe, manifest)) {
    const since = new Date(restored.at);
    // Nodes that are still paused show that the command was interrupted before the services could start.
    const isUnfinished = request.awaitsServices !== undefined && probe.members.some(isPaused);
    const { notes, ...services } = isUnfinished
      ? await startServices(manager, request, { ...here, since }, NONE)
      : {
          notes: [],
          waiting: request.awaitsServices
            ? await lookAtServices(manager, {
                manifest,
                since,
                sidecars: await request.awaitsServices.findSidecars(manager),
              })
            : [],
          failure: undefined,
        };
    return {
      manifest,
      alreadyRestored: true,
      strategy: strategyOf(manifest),
      hasNewUnlockKey: false,
      replaced: undefined,
      previous: (await root.has(restored.previous)) ? `${root.path}/${restored.previous}` : undefined,
      seconds: 0,
      warnings: [...(recovered?.notes ?? []), ...notes],
      recovered: isUnfinished ? 'restore' : recovered?.what,
      ...services,
    };
  }
  const strategy = chooseStrategy(manifest, texts, request.unlockKey);
  requireKeeper(strategy, request);
  const {
    containers: running,
    replaced,
    warnings: unprovenWarnings,
  } = await preflightRestore(manager, probe, {
    ...request,
    manifest,
    knownManagers: texts.get(KNOWN_MANAGERS),
  });

  const operation = newOperation(running);
  const start = { pausesNodes: request.pausesNodes === true || request.awaitsServices !== undefined };
  let result: Omit<RestoreResult, 'waiting' | 'failure'>;
  let back: BroughtBack;
  const since = new Date();
  try {
    await writeIntentLog(root, { operation });
    await step('unpack the copy', () =>
      unpackToStaging(manager, request, operation.staging, strategy, start),
    );
    currentSignal().throwIfAborted();
    const began = monotonic();
    await swapDirectories(manager, operation, strategy);
    const newUnlockKey = await restartSwarm(manager, manifest, strategy, start);
    const now = await step('compare with the backup', () => compareWithManifest(manager, manifest));
    const seconds = monotonic() - began;
    await unpinServices(manager.engine, manifest.pinned);
    back = await startContainers(manager, running);
    if (newUnlockKey !== undefined) await request.keepUnlockKey?.(newUnlockKey);
    const { previous } = operation;
    const { id, cluster, node } = manifest;
    const restoredNow = { id, cluster: cluster.id, node: node.id, at: utcNow(), previous };
    await writeIntentLog(root, { restored: restoredNow });
    result = {
      manifest,
      alreadyRestored: false,
      strategy: strategy.by,
      hasNewUnlockKey: newUnlockKey !== undefined,
      replaced,
      previous: `${root.path}/${previous}`,
      seconds,
      warnings: [
        ...(recovered?.notes ?? []),
        ...unprovenWarnings,
        ...restoreWarnings(manifest, now),
        ...back.notes,
      ],
      recovered: recovered?.what,
    };
  } catch (cause) {
    throw await rollBack(manager, cause, probe);
  }
  const { notes, ...services } = await startServices(manager, request, { ...here, since }, back);
  return { ...result, ...services, warnings: [...result.warnings, ...notes] };
}

const NONE: BroughtBack = { notes: [], missing: [] };

/** Lets the services start that can, and waits for them. The restore stays, whatever happens here. @param back the containers that are not tasks */
async function startServices(
  manager: Manager,
  { source, awaitsServices }: RestoreRequest,
  restored: RestoredSwarm & VolumesHere,
  back: BroughtBack,
): Promise<Pick<RestoreResult, 'waiting' | 'failure'> & Pick<BroughtBack, 'notes'>> {
  const done = `the swarm was restored from ${source.name}, but`;
  try {
    const services = awaitsServices
      ? await startAllButHeld(manager, restored, await awaitsServices.findSidecars(manager))
      : NONE;
    const missing = [...back.missing, ...services.missing];
    const failed = missing.filter(({ first }) => first === undefined);
    return {
      notes: services.notes,
      waiting: missing.filter(({ first }) => first !== undefined),
      failure: failed.length > 0 ? notBack(`${done} ${manager.name}`, failed) : undefined,
    };
  } catch (cause) {
    throw new DrillError(
      `${done} swarm-drill could not check whether the services are running again: ${reasonOf(cause)}`,
      {
        code: cause instanceof DrillError ? cause.code : 'not-compared',
        cause,
        hint: 'Repeat the command. It keeps the restored swarm, and starts the services that have their data.',
      },
    );
  }
}

async function startAllButHeld(
  manager: Manager,
  restored: RestoredSwarm & VolumesHere,
  sidecars: Sidecars,
): Promise<BroughtBack> {
  const empty = await findEmptyBinds(manager);
  const ofHold = await step('hold back sidecars, and services without data', () =>
    holdBack(manager, restored, sidecars),
  );
  const { notes, missing } = await awaitServices(manager, { ...restored, sidecars });
  const onEmpty = await describeEmptyStarts(manager, restored.manifest.node.id, empty);
  return { notes: [...ofHold, ...notes, ...onEmpty], missing };
}

const notBack = (before: string, missing: readonly Missing[]): DrillError =>
  finding(
    `${before} is not running everything that ran before: ${missing.map(({ reason }) => reason).join('; ')}`,
    {
      code: 'not-back',
      hint: `Run ${missing.flatMap(({ commands }) => commands).join('; ')}`,
    },
  );

function newOperation(containers: Container[]): RestoreOperation {
  const since = utcNow();
  const stamp = stampOf(since);
  return {
    what: 'restore',
    since,
    engine: false,
    previous: `${SWARM}.previous-${stamp}`,
    staging: `${SWARM}.staging-${stamp}`,
    running: { containers },
  };
}

const isSameManager = (probe: SwarmProbe, { cluster, node }: Manifest): probe is SwarmProbe & ManagerProbe =>
  probe.state === 'manager' && probe.clusterId === cluster.id && probe.nodeId === node.id;

/** @returns the error to throw: the state that the manager is in now, then the causes */
async function rollBack(manager: Manager, cause: unknown, probe: SwarmProbe): Promise<DrillError> {
  const { name } = manager;
  const reason = reasonOf(cause);
  const known = cause instanceof DrillError ? cause : undefined;
  const detail = {
    code: known?.code ?? 'restore-failed',
    blame: known?.blame ?? ('harness' as const),
    ...(known?.output === undefined ? {} : { output: known.output }),
    cause,
  };
  try {
    const { locked, notes } = await runShielded(manager, async () => {
      const { operation } = await readIntentLog(manager.root);
      return {
        notes: operation ? await undoOperation(manager, operation) : [],
        locked: probe.state !== 'none' && (await probeSwarm(manager.engine)).state === 'locked',
      };
    });
    const retry =
      detail.code === 'stopped'
        ? 'When you are ready, run the restore again.'
        : `Find out why the restore failed: the log of the Docker engine on ${name} may have details. Fix the cause, then run the restore again.`;
    return new DrillError(
      `the restore failed, and ${name} is back in its previous swarm state (restore error: ${reason})`,
      {
        ...detail,
        hint: [
          ...(locked
            ? [
                `The swarm that ${name} had before the restore is now locked (autolock). Run \`docker swarm unlock\`, and enter that swarm's unlock key.`,
              ]
            : []),
          known?.hint ?? retry,
          ...notes.map((note) => `Also, ${note}.`),
        ].join(' '),
      },
    );
  } catch (second) {
    const { operation } = await readIntentLog(manager.root).catch(() => ({ operation: undefined }));
    const isBack = operation?.what === 'restore' && !(await manager.root.has(operation.previous));
    const causes = `The restore failed: ${reason}. The rollback also failed: ${reasonOf(second)}`;
    if (isBack)
      return new DrillError(
        `the restore failed, and the rollback did not finish: the old swarm directory is back in its place, but Docker did not start on ${name} (restore error: ${reason}; rollback error: ${reasonOf(second)})`,
        {
          ...detail,
          code: 'not-rolled-back',
          blame: 'harness',
          hint: `Start the engine: ${manager.startCommand}.`,
        },
      );
    const state =
      operation?.what === 'restore'
        ? `${name} is half restored, and its previous swarm state is still in ${manager.root.path}/${operation.previous}`
        : `${name} may be half restored, with its previous swarm state in ${manager.root.path}/${SWARM}.previous-…`;
    return new DrillError(`${state}. ${causes}`, {
      ...detail,
      code: 'not-rolled-back',
      blame: 'harness',
      hint: 'Fix the cause of the failed rollback, then repeat the command. It finishes the rollback first, and then tries the restore again.',
    });
  }
}

function restoreWarnings({ node, engine }: Manifest, now: ManagerProbe): string[] {
  const others = now.members
    .filter(({ ID }) => ID !== node.id)
    .map(({ Description }) => Description.Hostname);
  return [
    ...(now.engine === engine
      ? []
      : [`the backup is from Docker ${engine}, but this engine is version ${now.engine}`]),
    ...(others.length > 0 ? [`raft still lists ${others.join(', ')}: ${REJOIN}`] : []),
  ];
}

/** Which managers a worker knows, only its own disk says. */
const REJOIN =
  'a worker that knows this manager reconnects within a minute. Old managers, and workers that stay Down in `docker node ls`, know only ' +
  'managers that are gone: run `docker swarm leave --force` on each, then the command that `docker swarm join-token worker` prints here, ' +
  'and remove the old node entry (docker node rm --force, with the old node ID)';
