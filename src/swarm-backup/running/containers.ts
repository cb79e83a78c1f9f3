// Containers that are not tasks: an engine starts only those with a restart policy again (moby, daemon/daemon.go).
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { monotonic } from '../../support/clock.ts';
import { finding, reasonOf, wordsOf } from '../../support/errors.ts';
import { isWaitTimeout, waitUntil } from '../../support/poll.ts';
import { commandLine } from '../../support/program/shell.ts';
import { step } from '../../support/trace.ts';
import { STEADY_AFTER } from '../../lab/swarm/service/steady.ts';
import type { Manager } from '../engine/manager.ts';
import type { Manifest } from '../file/manifest.ts';

/** What the services that should run are compared with. */
export interface RestoredSwarm {
  readonly manifest: Manifest;
  /** When it was restored: what its tasks failed with before does not count. */
  readonly since: Date;
  readonly sidecars?: Sidecars;
}

/** The services that may make backups: by name, what shows it. */
export type Sidecars = ReadonlyMap<string, string>;

export interface Container {
  readonly id: string;
  readonly name: string;
}

export const TASK_LABEL = 'com.docker.swarm.task.id';

/**
 * Lists those that run, the oldest first: they stop with the engine, and have to run again.
 * @throws DrillError `unfinished-tasks` if one would not come back: one that removes itself is gone with what it wrote
 */
export async function listStoppable({ engine, name }: Manager): Promise<Container[]> {
  const running = (await engine.containers.list())
    .filter(({ Labels }) => !(TASK_LABEL in Labels))
    .toSorted((a, b) => a.Created - b.Created)
    .map(({ Id, Names }) => ({ id: Id, name: Names[0]?.slice(1) ?? Id }));
  // One that has just ended is not found.
  const details = await Promise.all(running.map(({ id }) => ignoreNotFound(engine.containers.inspect(id))));
  const removed = running.filter((_one, at) => details[at]?.HostConfig?.AutoRemove).map((one) => one.name);
  if (removed.length === 0) return running;
  throw finding(
    `the restore has to stop the engine of ${name}, and that would delete containers that were started with --rm (${removed.join(', ')})`,
    {
      code: 'unfinished-tasks',
      hint: `Wait until these containers exit, or stop them: ${commandLine(['docker', 'stop', ...removed])}`,
    },
  );
}

/** Starts those that don't run, once each, and waits until all run. */
export async function startContainers(manager: Manager, before: readonly Container[]): Promise<BroughtBack> {
  const { containers } = manager.engine;
  const started = new Map<string, number>();
  const notes: string[] = [];
  const lookAt = async ({ id, name }: Container, state = 'removed'): Promise<Missing[]> => {
    const say = (what: string, isFinal = false): Missing[] => [
      {
        id,
        reason: `container ${name} ${what}`,
        commands: [
          ...(what === 'is exited' ? [commandLine(['docker', 'logs', '--tail', '20', name])] : []),
          commandLine(['docker', 'start', name]),
        ],
        isFinal,
      },
    ];
    const start = started.get(id);
    if (state === 'running' || state === 'paused')
      return start === undefined || monotonic() - start >= STEADY_AFTER ? [] : say('was just started');
    if (state === 'restarting') return say('restarts');
    if (state === 'removed')
      return say('was removed', true).map((one) => ({
        ...one,
        first: 'create it again, if it has to run',
        commands: [],
      }));
    if (start !== undefined) return say(`is ${state}`, true);
    try {
      await containers.start(id);
    } catch (error) {
      const missing = say(`does not start: ${reasonOf(error)}`);
      const reconnect = await commandsToReconnect(manager, { id, name }, error);
      // It may need another one of them, e.g. for its network.
      return reconnect.length === 0
        ? missing
        : missing.map((one) => ({
            ...one,
            first: 'connect it to the network that was restored',
            commands: [...reconnect, ...one.commands],
            isFinal: true,
          }));
    }
    started.set(id, monotonic());
    notes.push(`container ${name} did not start with the engine, and was started again`);
    return say('was just started');
  };
  const look = async (): Promise<Missing[]> => {
    const states = new Map((await containers.list({ all: true })).map(({ Id, State }) => [Id, State]));
    const missing: Missing[] = [];
    for (const one of before) missing.push(...(await lookAt(one, states.get(one.id))));
    return missing;
  };
  return {
    missing: before.length === 0 ? [] : await waitFor(manager, 'containers that ran here', look),
    notes,
  };
}

/** It knows its network by an id, and one of the same name took its place. */
async function commandsToReconnect(
  { engine: { containers } }: Manager,
  { id, name }: Container,
  error: unknown,
): Promise<string[]> {
  if (!/network \S+ not found/.test(wordsOf(error))) return [];
  const { NetworkSettings } = await containers.inspect(id);
  return Object.keys(NetworkSettings.Networks).flatMap((network) => [
    commandLine(['docker', 'network', 'disconnect', '--force', network, name]),
    commandLine(['docker', 'network', 'connect', network, name]),
  ]);
}

/** What ran before and does not run now. */
export interface Missing {
  readonly id: string;
  /** E.g. `container proxy is exited`. */
  readonly reason: string;
  /** What a person types to repair it. */
  readonly commands: readonly string[];
  /** Waiting longer changes nothing. */
  readonly isFinal: boolean;
  /** What has to be done before it can run, e.g. `restore the volume shop_db`. Absent when it should run now. */
  readonly first?: string;
}

export interface BroughtBack {
  /** What was started again, one sentence each. */
  readonly notes: readonly string[];
  readonly missing: readonly Missing[];
}

/** @returns what is missing when nothing more is to be expected, or the time is over */
export async function waitFor(
  { limit }: Manager,
  what: string,
  look: () => Promise<readonly Missing[]>,
): Promise<readonly Missing[]> {
  let missing: readonly Missing[] = [];
  const isBack = async () => {
    missing = await look();
    const waiting = missing.filter(({ isFinal }) => !isFinal);
    return waiting.length === 0
      ? { done: missing }
      : { notYet: waiting.map(({ reason }) => reason).join('; ') };
  };
  try {
    return await step(`wait for the ${what}`, () => waitUntil(`the ${what}`, isBack, { limit }));
  } catch (error) {
    if (isWaitTimeout(error) && missing.length > 0) return missing;
    throw error;
  }
}
