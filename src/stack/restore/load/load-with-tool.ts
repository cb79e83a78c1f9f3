// Restores a backup with a command of the user's, which runs a tool of the service's own image: most data stores have one.
import { posix } from 'node:path';
import { PassThrough } from 'node:stream';
import { runAsRoot, runInVolume } from '../../../method/container/volume.ts';
import { outputOrThrow } from '../../../method/container/sidecar.ts';
import { minutes, monotonic, type Seconds, seconds } from '../../../support/clock.ts';
import { DrillError, usage } from '../../../support/errors.ts';
import { waitUntil } from '../../../support/poll.ts';
import { BACKUP_FOLDER, type LoadTarget } from '../../drill-file/targets.ts';
import type { Session } from '../../deploy/session.ts';
import { createDestination, fill } from '../files.ts';
import type { StoredTarget } from '../../stored/find-stored.ts';
import { commandFor } from './command.ts';
import { explainTool, isNotReady } from './explain.ts';
import { runBeforeStart } from './before-start.ts';
import { runInService } from './in-service.ts';
import { sendBackup } from './send.ts';

/** What a tool has restored, as far as its end tells. */
export interface LoadedByTool {
  /** `mongorestore`. */
  readonly program: string;
  readonly seconds: number;
}

/** A server that runs may still be setting itself up: so long, a refused connection is no answer. */
const UNTIL_READY = minutes(5);
/** Longest time in which a tool reads nothing, prints nothing and computes nothing. */
const LONGEST_SILENCE = minutes(10);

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
  const { name, copy, isStopped } = target;
  if (item.kind === 'directory' && copy === undefined)
    throw usage(
      `restore.${name}: ${item.path} is a folder, and a command can read only a file from its input`,
      'Name its path in `with`: $BACKUP.',
    );
  const path = copy === undefined ? undefined : await copyBackup(session, one, copy);
  const command = commandFor(target.command, path);
  const run = isStopped ? runBeforeStart : runInService;
  const began = monotonic();
  const attempt = async (): Promise<void> => {
    const input = new PassThrough();
    const running = run(session, target.service, command, {
      input,
      silence: seconds(Math.min(limit, LONGEST_SILENCE)),
    });
    if (path !== undefined) {
      input.end();
      return running;
    }
    return sendBackup(item, input, running, isNotReady);
  };
  try {
    await waitUntil(
      `${command.program} of ${name}`,
      () =>
        attempt().then(
          () => ({ done: true }),
          (error: unknown) => {
            if (!isStopped && isNotReady(error)) throw error;
            return { done: error };
          },
        ),
      { limit: seconds(Math.min(limit, UNTIL_READY)), blame: 'finding' },
    ).then((ended) => {
      if (ended !== true) throw ended;
    });
  } catch (error) {
    throw error instanceof DrillError ? explainTool(error, target) : error;
  }
  return { program: command.program, seconds: monotonic() - began };
}

/** Puts the file or folder where the service finds it, readable for every user. @returns its path there */
async function copyBackup(session: Session, one: StoredTarget<LoadTarget>, copy: string): Promise<string> {
  const { target, item } = one;
  const volume = await createDestination(session, target.services, copy);
  // A second attempt, or an earlier backup.
  await runInVolume(volume, '/volume', ['find', '/volume', '-mindepth', '1', '-delete'], 'volume-unwritable');
  if (item.kind === 'directory') {
    await fill(volume, item);
    await runInVolume(volume, '/volume', ['chmod', '-R', 'a+rX', '/volume'], 'volume-unwritable');
    return BACKUP_FOLDER;
  }
  const file = posix.basename(item.path);
  const input = new PassThrough();
  const writing = runAsRoot(
    volume,
    '/volume',
    ['sh', '-ec', 'cat >"$0"; chmod 644 "$0"', `/volume/${file}`],
    {
      input,
    },
  ).then((ended) => void outputOrThrow('cat', volume.node, 'volume-unwritable', ended));
  await sendBackup(item, input, writing);
  return posix.join(BACKUP_FOLDER, file);
}
