// Restores a backup with the tool that swarm-drill knows for it, or with a command of the user's: most data stores have such a tool.
import { PassThrough } from 'node:stream';
import { DEFAULT_LIMIT } from '../../../drill/rto.ts';
import { minutes, monotonic, type Seconds, seconds } from '../../../support/clock.ts';
import { DrillError, finding, isFinding, usage } from '../../../support/errors.ts';
import { retryWhile, waitUntil } from '../../../support/poll.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import type { Restoring, Run, Tool } from '../../../databases/tool.ts';
import type { Finding } from '../../../model/finding.ts';
import { findCrash, inRecovery } from '../../deploy/running.ts';
import { hasNoApplication, type Session } from '../../deploy/session.ts';
import { blameChosenServer, otherVersionOf } from '../chosen-server.ts';
import { isTyped, type LoadTarget } from '../../../project/drill-file/load-target.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { runBeforeStart } from './before-start.ts';
import { commandFor, waitsByItself } from './command.ts';
import { explainTool, isNotReady } from './explain.ts';
import { copyBackup, fileFor, readBeginning } from './hand-over.ts';
import { runInService } from './in-service.ts';
import { sendBackup } from './send.ts';
import { isSetUp, readLogin } from './server-state.ts';
import { askOwn } from '../../../support/own-question.ts';

/** What a tool has restored, as far as its end tells. */
export interface LoadedByTool {
  /** `mongorestore`. */
  readonly program: string;
  readonly seconds: number;
  /** Set if the server has another version than the dump. */
  readonly otherVersion?: Finding;
}

/** Longest time in which a tool reads nothing, prints nothing and computes nothing. */
const LONGEST_SILENCE = minutes(10);

/** A command of the user's is a tool, too. */
export function toolOf({ by, copy: volume }: LoadTarget): Tool {
  if (!isTyped(by)) return by;
  return {
    name: commandFor(by.with, undefined).program,
    needs: by.stopped ? 'stopped' : 'running',
    async restore({ copy, run }) {
      if (volume) await copy();
      await run({ command: by.with, readsBackup: !volume });
    },
  };
}

/** @throws DrillError `wait-timeout`, a finding */
export const awaitSetUp = (session: Session, service: ServiceFacts, limit: Seconds): Promise<unknown> =>
  waitUntil(
    `the server of ${service.name}`,
    async () => {
      // A server of the user's may be waiting for another service.
      const crash = hasNoApplication(session) && (await findCrash(session.swarm, [service]));
      if (crash) return { giveUp: crash.message };
      return (await isSetUp(session, service)) ? { done: true } : { notYet: 'it is still initializing' };
    },
    inRecovery(limit),
  );

/**
 * @param limit how long the recovery may take
 * @throws DrillError `not-loaded`, a finding with the tool's own reason; `usage` for a command that the image can't run
 */
export async function loadWithTool(
  session: Session,
  one: StoredTarget<LoadTarget>,
  limit: Seconds,
): Promise<LoadedByTool> {
  const { target, item } = one;
  if (item.kind === 'directory' && !target.copy)
    throw usage(
      `restore.${target.name}: ${item.path} is a directory, so it cannot be piped to the command`,
      'In the drill file, write $BACKUP in the `with` command where the command expects the directory. The drill sets this variable to the path of a copy of the directory.',
    );
  const tool = toolOf(target);
  try {
    const restoring = await prepare(session, one, tool, limit);
    const began = monotonic();
    await tool.restore(restoring);
    const otherVersion = otherVersionOf(target.service);
    return { program: tool.name, seconds: monotonic() - began, ...(otherVersion && { otherVersion }) };
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    const explained = explainTool(error, target);
    if (!hasNoApplication(session) || !isFinding(explained)) throw explained;
    const { message, code, hint } = explained;
    const refused = tool.refusal?.test(error.output ?? '');
    throw blameChosenServer(finding(message, { code, hint, refused }), target.service);
  }
}

async function prepare(
  session: Session,
  one: StoredTarget<LoadTarget>,
  tool: Tool,
  limit: Seconds,
): Promise<Restoring> {
  const { name, service, into, timeline, copy } = one.target;
  const isRunning = tool.needs === 'running';
  if (isRunning) await awaitSetUp(session, service, limit);
  const login = isRunning ? await readLogin(session, service) : {};
  const silence = seconds(Math.min(limit, scaled(LONGEST_SILENCE)));
  // A server that runs may still refuse connections. A command with a wrong address gets the same error, and must not use up a long RTO.
  const untilReady = seconds(Math.min(limit, scaled(DEFAULT_LIMIT)));
  let copied: string | undefined;

  const attempt = async (run: Run, mayPass: (error: unknown) => boolean): Promise<string> => {
    const { argv, env } = commandFor(run.command, copied);
    const command = { argv, env: { ...login, ...run.env, ...env }, program: run.program ?? tool.name };
    const input = new PassThrough();
    const running = (isRunning ? runInService : runBeforeStart)(session, service, command, {
      ...run,
      input,
      silence,
    });
    if (!run.readsBackup) input.end();
    else
      await sendBackup(
        fileFor(one),
        input,
        running.then(() => undefined),
        mayPass,
      );
    return running;
  };
  return {
    service,
    into,
    timeline,
    path: one.item.path,
    entries: one.item.entries,
    start: () => readBeginning(one),
    copy: async () => (copied ??= copy && (await copyBackup(session, one, copy))) ?? '',
    run(run) {
      const mayPass = (error: unknown): boolean =>
        isRunning && !(isTyped(one.target.by) && waitsByItself(run.command)) && isNotReady(error, service);
      const retry = (): Promise<string> =>
        retryWhile(`${tool.name} of ${name}`, () => attempt(run, mayPass), mayPass, inRecovery(untilReady));
      return run.isOwn ? askOwn('prepare the restore', retry) : retry();
    },
  };
}
