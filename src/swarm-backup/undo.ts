// Undoes an operation that did not come to its end: by itself, by Ctrl-C, or by the next command after a kill.
import { rm } from 'node:fs/promises';
import { unreachableReason } from '../lab/engine/connect.ts';
import { DrillError, finding, reasonOf } from '../support/errors.ts';
import { isVisible, ownerIsAlive, ownerOf } from '../support/owner.ts';
import { currentSignal, step } from '../support/trace.ts';
import { removeUnsealedKey } from './autolock/unseal.ts';
import { unfinished } from './engine/change-data-root.ts';
import { type DataRoot, type Manager, runShielded } from './engine/manager.ts';
import { ENGINE_STATE, SWARM } from './file/node-key.ts';
import { probeSwarm } from './engine/probe.ts';
import { unlockIfLocked } from './engine/unlock.ts';
import { INTENT_LOG, type Operation, readIntentLog, stampOf, writeIntentLog } from './intent-log.ts';
import { restoreSnapshotInterval } from './raft-snapshot.ts';
import { startContainers } from './running/containers.ts';
import { unpinServices } from './running/pin.ts';

/** The command that undoes an operation which an earlier one left. */
type NextCommand = 'backup' | 'restore';

/**
 * Undoes an operation: puts the old directory back, starts the engine, removes unfinished files. Can be repeated when it is
 * killed itself.
 * @param next left out by the command that undoes its own operation. A later one preserves the directory of a restore, which may have
 *   been in use since. Before a restore, an engine or a swarm that does not work is only worth a note.
 * @param unlockKey of the swarm that is there
 */
export async function undoOperation(
  manager: Manager,
  operation: Operation,
  next?: NextCommand,
  unlockKey?: string,
): Promise<readonly string[]> {
  const { root } = manager;
  const notes: string[] = [];
  const attempt = async (work: () => Promise<void>, failure = ''): Promise<boolean> => {
    try {
      await work();
      return true;
    } catch (error) {
      notes.push(`${failure}${reasonOf(error)}`);
      return false;
    }
  };
  const required = next !== 'restore';
  // First of all: the directory with it has to stay until the engine can be stopped.
  notes.push(...(await removeUnsealedCopy(root, operation)));
  const moved = operation.what === 'restore' && (await root.has(operation.previous));
  if (moved) await step('stop the engine', () => manager.stop());
  // A manager that answers works on its old directory: somebody, or a reboot, has started it.
  else if (operation.engine && (await unreachableReason(manager.engine)) !== undefined)
    await step('stop the engine', () => tryToStop(manager));
  if (moved)
    await step('put the old swarm directory back', async () => {
      // The engine writes this file when it runs a swarm from the copy, unless the copy had it already.
      if (next !== undefined && (await root.has(ENGINE_STATE)))
        notes.push(await preserve(root, operation.since));
      await root.remove(SWARM);
      await root.move(operation.previous, SWARM);
    });
  let isComplete = true;
  if (operation.engine) {
    const start = (): Promise<void> => step('start the engine', () => manager.start());
    if (required) await start();
    else isComplete = await attempt(start, 'the engine does not start with its old swarm directory: ');
  }
  // A locked swarm runs nothing, and changes no setting.
  if (unlockKey !== undefined && isComplete) await attempt(() => unlockIfLocked(manager, unlockKey));
  // What can't be removed must not keep the engine down, nor the next command from its work.
  await attempt(async () => {
    if (operation.what === 'restore')
      for (const name of [operation.staging, unfinished(operation.staging), unfinished(operation.previous)])
        await root.remove(name);
    else if (operation.part !== undefined) await rm(operation.part, { force: true });
  }, 'an unfinished file could not be removed: ');
  if (operation.what === 'backup' && operation.snapshotInterval !== undefined) {
    const { snapshotInterval } = operation;
    const restoreInterval = (): Promise<void> =>
      step(`set the raft snapshot interval back to ${snapshotInterval}`, () =>
        restoreSnapshotInterval(manager.engine, snapshotInterval),
      );
    if (required) await restoreInterval();
    else isComplete = (await attempt(restoreInterval)) && isComplete;
  }
  const { running } = operation;
  if (running && isComplete)
    await attempt(async () => {
      const back = await startContainers(manager, running.containers);
      notes.push(
        ...back.notes,
        ...back.missing.map(({ reason, commands }) => `${reason} (${commands.join('; ')})`),
      );
      await unpinServices(manager.engine, running.services);
    });
  if (isComplete) await writeIntentLog(root, {});
  return notes;
}

/** Gives the swarm directory another name. */
async function preserve(root: DataRoot, since: string): Promise<string> {
  const name = `${SWARM}.undone-${stampOf(since)}`;
  await root.move(SWARM, name);
  return `the swarm directory of the restore is preserved in ${root.path}/${name}; remove it if you don't need it, since it contains keys`;
}

/** An engine that may be shutting down must be gone before it is started; one that can't be stopped still runs on its old directory. */
async function tryToStop(manager: Manager): Promise<void> {
  try {
    await manager.stop();
  } catch {
    currentSignal().throwIfAborted();
  }
}

async function removeUnsealedCopy(root: DataRoot, operation: Operation): Promise<readonly string[]> {
  if (operation.what !== 'restore' || operation.unsealed !== true) return [];
  // While the old directory is not set aside, the swarm directory is the old one.
  if (!(await root.has(operation.previous)) || !(await removeUnsealedKey(root))) return [];
  return [`the unencrypted node key that the restore wrote to ${root.path}/${SWARM} was removed`];
}

export type Recovered = NonNullable<Awaited<ReturnType<typeof recoverInterrupted>>>;

/**
 * Undoes an operation that was interrupted; every command begins with this. Ctrl-C ends the command only when that is done.
 * @returns what it was, and what a person should know about what was undone, one sentence each. @throws DrillError `restore-in-use`
 */
export async function recoverInterrupted(manager: Manager, next: NextCommand, unlockKey?: string) {
  const { operation, owner } = await readIntentLog(manager.root);
  if (!operation) return undefined;
  const { what, since } = operation;
  // Commands in different network namespaces, such as a service with PrivateNetwork, don't wait for each other.
  if (owner !== undefined && owner !== ownerOf(process.pid) && isVisible(owner) && ownerIsAlive(owner))
    throw new DrillError(`a ${what} on ${manager.name} has been running since ${since}`, {
      code: 'busy',
      hint: 'Wait until that operation has finished.',
    });
  if (next === 'backup') await requireNotInUse(manager, operation);
  const notes: readonly string[] = await runShielded(manager, async () => {
    // A step by itself, so that it is printed also when what follows fails.
    const first = await removeUnsealedCopy(manager.root, operation);
    const others = await step(`undo the ${what} of ${since}, which was interrupted`, () =>
      undoOperation(manager, operation, next, unlockKey),
    );
    return [...first, ...others];
  });
  currentSignal().throwIfAborted();
  return { what, notes };
}

/** A restore that was killed near its end may have left a swarm that is used since: a nightly backup must not replace it by the old one. */
async function requireNotInUse({ engine, root, name }: Manager, operation: Operation): Promise<void> {
  if (operation.what !== 'restore' || !(await root.has(operation.previous))) return;
  const { state } = await probeSwarm(engine);
  if (state === 'silent' || state === 'none') return;
  throw finding(
    `cannot make a backup: a restore on ${name} was interrupted (started ${operation.since}), so the running swarm may be incomplete`,
    {
      code: 'restore-in-use',
      hint: `Run the restore again: it starts over, and replaces the running swarm. Or, to keep the running swarm and allow backups again, remove ${root.path}/${INTENT_LOG}. That file holds no swarm state. The swarm from before the restore is saved in ${root.path}/${operation.previous}.`,
    },
  );
}
