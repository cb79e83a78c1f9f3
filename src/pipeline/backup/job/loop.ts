// Runs a sidecar that loops and sleeps, with its own command. A night is what it does between two long sleeps: see sleep.sh.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { ServiceTask } from '../../../lab/containers/task.ts';
import type { Labels } from '../../../lab/engine/api.ts';
import { execInContainer } from '../../../lab/engine/process.ts';
import { listOfService, serviceOf } from '../../../lab/swarm/service/containers.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { usage } from '../../../support/errors.ts';
import { type Answer, waitUntil } from '../../../support/poll.ts';
import { copyFiles } from '../../deploy/host-files.ts';
import { type Reach, withFilesFor } from '../../deploy/reach.ts';
import type { Session } from '../../deploy/session.ts';
import { awaitTasks, followLog, type Log, LONGEST_WAIT, requireStartedWithPackages } from './tasks.ts';
import type { JobOutput } from './output.ts';

const ON_NODE = '/var/lib/swarm-drill-sleep';
/** These directories come first in the usual `PATH`. The service may mount its own over one of them. */
const IN_CONTAINER = { '/usr/local/sbin/sleep': ON_NODE, '/usr/local/bin/sleep': ON_NODE };

/** Puts the lab's `sleep` on the nodes. @returns what gives it to these services, too */
export async function provideSleep(
  { nodes }: Swarm,
  reach: Reach,
  loops: readonly ServiceFacts[],
): Promise<Reach> {
  if (loops.length === 0) return reach;
  const text = readFileSync(join(import.meta.dirname, 'sleep.sh'), 'utf8');
  await Promise.all(nodes.map((node) => copyFiles(node, [{ path: ON_NODE, from: '', text, mode: 0o755 }])));
  return withFilesFor(loops, IN_CONTAINER, { ...reach, texts: { ...reach.texts, [ON_NODE]: text } });
}

const SLEEPS = '/dev/shm/.swarm-drill-sleep.*';

const runIn = ({ node, id }: ServiceTask, script: string): Promise<string> =>
  execInContainer(node.engine, id, ['sh', '-c', script], { user: '0' });

/** A container may have several loops. One that ends meanwhile has none. */
const countSleeps = (task: ServiceTask): Promise<number> =>
  runIn(task, `set -- ${SLEEPS}; [ ! -e "$1" ] || echo $#`).then(Number, () => 0);

interface Loop {
  readonly session: Session;
  readonly service: ServiceFacts;
  readonly output: JobOutput;
}

/** Waits for the end of the round that the sidecar has begun by itself. @throws DrillError `backup-job-failed`, a finding */
export async function awaitFirstSleep(loop: Loop): Promise<void> {
  using crashes = await watchCrashes(loop);
  // It has started together with its database, which may have refused it.
  const { session, service } = loop;
  for (const { engine } of service.inProject ? session.swarm.nodes : [])
    for (const { Id, State } of await listOfService(engine, service.fullName))
      if (State === 'exited') await engine.containers.start(Id);
  for (const { task } of await awaitSleep(loop, { crashes, allowed: 1 }))
    await requireStartedWithPackages(task, service);
}

/** Ends so many sleeps in turn, and waits for the next one. @throws DrillError `backup-job-failed`, a finding */
export async function runRound(loop: Loop, sleeps: number): Promise<void> {
  for (let ended = 0; ended < sleeps; ended++) await wake(loop);
}

async function wake(loop: Loop): Promise<void> {
  using crashes = await watchCrashes(loop);
  const asleep = await awaitSleep(loop, { crashes, allowed: 1 });
  const allowed = crashes.all.length;
  // In turn: pruning needs an exclusive lock on the repository.
  for (const { task, sleeps } of asleep) {
    const log = await followLog(task);
    await runIn(task, `rm ${SLEEPS}`);
    await awaitSleep(loop, { crashes, allowed, woken: { node: task.node, sleeps, log } });
    loop.output.set(task.node.name, await log.read());
    loop.output.requireSuccess(0);
  }
}

interface Waiting {
  readonly crashes: Crashes;
  /** How many of them are no failure of the job. */
  readonly allowed: number;
  readonly woken?: { readonly node: Node; readonly sleeps: number; readonly log: Log };
}

interface Asleep {
  readonly task: ServiceTask;
  readonly sleeps: number;
}

/** The container may be another one: a script can end after its sleep, and leave the loop to the restart policy. */
async function awaitSleep(loop: Loop, { crashes, allowed, woken }: Waiting): Promise<Asleep[]> {
  const { session, service, output } = loop;
  const look = async (): Promise<Answer<Asleep[] | undefined>> => {
    if (woken) output.set(woken.node.name, await woken.log.read());
    if (crashes.all.length > allowed) return { done: undefined };
    const tasks = await awaitTasks(session, service);
    if (tasks.length === 0)
      return (await isRestarting(loop)) ? { notYet: 'it restarts' } : { done: undefined };
    const all = await Promise.all(tasks.map(async (task) => ({ task, sleeps: await countSleeps(task) })));
    const isAwake = ({ task, sleeps }: Asleep): boolean =>
      sleeps < (task.node.name === woken?.node.name ? woken.sleeps : 1);
    return all.some(isAwake) ? { notYet: 'it is awake' } : { done: all };
  };
  const asleep = await waitUntil(`${service.name} to sleep`, look, { limit: LONGEST_WAIT, isExact: true });
  if (asleep) return asleep;
  const crash = crashes.all.at(-1);
  if (!crash)
    throw usage(
      `the service ${service.name} has exited, so it has no loop that makes the backups`,
      'Set `backup.command` in the drill file to the command that starts a backup in production.',
    );
  if (!woken) output.set(crash.task.node.name, await (await followLog(crash.task, 'whole')).read());
  throw output.failure(crash.exitCode);
}

/** Between two tasks of a swarm, `awaitTasks` waits. */
async function isRestarting({ session, service }: Loop): Promise<boolean> {
  const all = await Promise.all(
    session.swarm.nodes.map(({ engine }) => listOfService(engine, service.fullName)),
  );
  return all.flat().some(({ State }) => State === 'restarting' || State === 'running');
}

interface Crashes extends Disposable {
  readonly all: readonly { readonly task: ServiceTask; readonly exitCode: number }[];
}

/** After a restart, the engine no longer knows the exit code. */
async function watchCrashes({ session, service: { fullName } }: Loop): Promise<Crashes> {
  const all: Crashes['all'][number][] = [];
  const watch = async (node: Node) => {
    const events = await node.engine.events({ type: ['container'], event: ['die'] });
    // An engine that has gone is noticed by the next request.
    createInterface({ input: events })
      .on('error', () => undefined)
      .on('line', (line) => {
        const { ID, Attributes } = (JSON.parse(line) as { Actor: { ID: string; Attributes: Labels } }).Actor;
        const exitCode = Number(Attributes['exitCode']);
        if (exitCode !== 0 && serviceOf({ Labels: Attributes }) === fullName)
          all.push({ task: { node, id: ID, service: fullName }, exitCode });
      });
    return events;
  };
  const streams = await Promise.all(session.swarm.nodes.map(watch));
  return { all, [Symbol.dispose]: () => streams.forEach((one) => one.destroy()) };
}
