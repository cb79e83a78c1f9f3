// The parent's handle on a drill's process: its output, its result, and ways to stop it.
import { createInterface } from 'node:readline';
import type { Cause } from '../../drill/verdict/unstarted.ts';
import { joinLab } from '../../lab/give-way.ts';
import { type ProcessAhead, startIdleProcess } from './idle-process.ts';
import type { DrillEnd, FromWatched, Start, ToDrill, Unpublished } from './messages.ts';
import { keepLeftOut } from '../../support/redaction/left-out.ts';

const OUT_OF_MEMORY =
  'The kernel may have killed the process because memory ran out: look for "Out of memory" in `dmesg`. If so, lower --jobs, or give the machine more memory.';

interface ProcessOptions extends Start {
  /** Gets each line that the drill prints. */
  readonly print: (line: string) => void;
  /** The module that runs in the process. Default: one that runs the drill once. */
  readonly main?: string;
  readonly ahead?: ProcessAhead | undefined;
  /** Gets what a watched drill says. */
  readonly onMessage?: (message: FromWatched) => void;
}

export type DrillProcess = ReturnType<typeof startDrillProcess>;

export function startDrillProcess({
  drill: { name, file },
  print,
  main,
  ahead,
  onMessage = () => {},
  ...start
}: ProcessOptions) {
  const child = ahead?.take() ?? startIdleProcess(main);
  if (start.lab.limits && child.pid !== undefined) joinLab(start.lab.limits, child.pid);
  for (const stream of [child.stdout, child.stderr]) if (stream) createInterface(stream).on('line', print);
  // A message to a process that has just ended is lost. The `close` event reports that end.
  const send = (message: ToDrill): void => void child.send(message, () => undefined);
  let last: DrillEnd | undefined;
  child.on('message', (message) => {
    const sent = message as DrillEnd | FromWatched | Unpublished;
    if (sent.kind === 'left-out') keepLeftOut(name, sent.one);
    else if (sent.kind === 'shell' || sent.kind === 'reopen') onMessage(sent);
    else last = sent;
  });
  let isKilledByUs = false;
  const killGroup = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  };
  // A surviving child of the drill would keep the output pipes open, so `close` would never fire.
  child.once('exit', killGroup);
  const ended = new Promise<DrillEnd>((done) => {
    child.once('error', (error) =>
      done({ kind: 'died', reason: `the drill process did not start: ${error.message}` }),
    );
    child.once('close', (code, signal) => {
      const how = signal ? `was killed by ${signal}` : `ended with exit code ${code}`;
      const hint = signal === 'SIGKILL' && !isKilledByUs ? OUT_OF_MEMORY : undefined;
      done(last ?? { kind: 'died', reason: `the drill process ${how}`, hint });
    });
  });
  send({ type: 'start', drill: { name, file }, ...start });
  return {
    /** Never rejects. */
    ended,
    /** Sends a command of `watch` to the drill's process. */
    ask: (type: 'again' | 'over' | 'shell') => send({ type }),
    /** Passes on which other drills run on the machine now. */
    announce: (names: readonly string[]) => send({ type: 'others', names }),
    /** Ends the drill early, with logs, cleanup and report. */
    stop: (why: Cause) => send({ type: 'stop', ...why }),
    /** Ends the process and every program that it started, immediately. */
    kill(): void {
      isKilledByUs = true;
      killGroup();
    },
  };
}
