// Runs a runbook as root on a manager: in a container with the node's network, host name, folders and Docker, and with the usual tools.
import { setTimeout as sleep } from 'node:timers/promises';
import { stopOnAbort } from '../../../lab/tool-container.ts';
import { monotonic, seconds } from '../../../support/clock.ts';
import { labFailure } from '../../../support/errors.ts';
import { currentSignal } from '../../../support/trace.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Session } from '../../deploy/session.ts';
import { type ManagerContainer, OWN, withManagerContainer } from '../../scripts/manager-container.ts';
import type { PlannedRunbook } from './plan.ts';
import { type Limits, Progress } from './progress.ts';
import type { Reach } from '../../deploy/reach.ts';
import { TraceReader } from './events.ts';
import { readTrace, type Traced } from './trace.ts';

export interface Ended {
  /** Null if it was stopped. */
  readonly exitCode: number | null;
  readonly seconds: number;
  readonly traced: Traced;
  /** What it printed last. */
  readonly said: string;
  /** Why it was stopped: it hung, or asked for an answer that the drill does not have. */
  readonly stopped?: 'hangs' | 'asks';
  /** Programs that it has started on the manager, and that not every machine has. */
  readonly needed?: readonly string[];
  /** What is not as the runbook wants it, one sentence each. */
  readonly differences: readonly string[];
}

const BETWEEN_LOOKS = seconds(5);

/** @param options.paths that the drill has put on the manager @param options.limits when it is stopped: see `Progress` */
export async function runOnManager(
  session: Session,
  runbook: PlannedRunbook,
  {
    paths,
    limits,
    reach,
  }: { readonly paths: readonly string[]; readonly limits: Limits; readonly reach: Reach },
): Promise<Ended> {
  const container: ManagerContainer = {
    paths,
    reach,
    packages: runbook.fields.packages,
    program: 'terminal.py',
    settings: settingsOf(runbook),
    env: { TERM: 'xterm', BASH_ENV: `${OWN}/trace.sh` },
    directory: runbook.folder ?? (runbook.path.replace(/\/[^/]*$/, '') || '/'),
  };
  return withManagerContainer(session, container, (node, id) => follow(node, id, runbook, limits));
}

/** What terminal.py needs to know of a runbook. */
export const settingsOf = ({ argv, path, fields }: PlannedRunbook): object => ({
  argv,
  path,
  answers: fields.answers,
  arguments: fields.arguments ?? [],
});

async function follow(node: Node, id: string, runbook: PlannedRunbook, limits: Limits): Promise<Ended> {
  const { containers } = node.engine;
  const lines = runbook.script.split('\n');
  const reader = new TraceReader();
  const progress = new Progress(node, lines);
  const began = monotonic();
  const running = await containers.startAttached(id);
  stopOnAbort(node.engine, id, running);
  let hasEnded = false;
  let hangs = false;
  const watch = async (): Promise<void> => {
    const signal = currentSignal();
    while (!hasEnded && !hangs) {
      await sleep(BETWEEN_LOOKS * 1000, undefined, { signal });
      // An engine that is busy answers later.
      await progress.look(BETWEEN_LOOKS).catch(() => undefined);
      hangs = !hasEnded && progress.hangs(limits);
    }
    if (hangs) await containers.kill(id);
  };
  const watching = watch().catch(() => undefined);
  running.io.setEncoding('utf8');
  let seen = 0;
  for await (const text of running.io as AsyncIterable<string>) {
    reader.read(text);
    for (const event of reader.events.slice(seen)) progress.see(event);
    seen = reader.events.length;
  }
  const exitCode = await running.exitCode();
  hasEnded = true;
  currentSignal().throwIfAborted();
  if (hangs) await watching;
  const taken = monotonic() - began;
  const reported = running.stderr();
  if (!hangs && !readFacts(reported).some((fact) => 'ended' in fact || 'asks' in fact))
    throw labFailure(`the lab could not run ${runbook.name} to completion (exit code ${exitCode})`, {
      code: 'runbook-not-run',
      node: node.name,
      output: reported,
    });
  return readEnd(runbook, reader, { reported, exitCode: hangs ? null : exitCode, seconds: taken });
}

/** @param ran.reported what terminal.py wrote to its standard error @param ran.exitCode null if it hung */
export function readEnd(
  { path, script }: Pick<PlannedRunbook, 'path' | 'script'>,
  { events, said }: TraceReader,
  ran: Pick<Ended, 'exitCode' | 'seconds'> & { readonly reported: string },
): Ended {
  const facts = readFacts(ran.reported);
  const stopped = ran.exitCode === null ? 'hangs' : facts.some((fact) => 'asks' in fact) ? 'asks' : undefined;
  const exitCode = stopped ? null : ran.exitCode;
  const until = (events[0]?.at ?? 0) + ran.seconds;
  return {
    exitCode,
    seconds: ran.seconds,
    said,
    ...(stopped && { stopped }),
    traced: readTrace(events, { script: path, lines: script.split('\n'), until, exitCode, said }),
    needed: facts.flatMap((fact) => ('needed' in fact ? fact.needed : [])).sort(),
    differences: [
      ...new Set(facts.flatMap((fact) => ('adapted' in fact ? `${fact.service}: ${fact.adapted}` : []))),
    ],
  };
}

type Fact =
  | { readonly adapted: string; readonly service: string }
  | { readonly needed: string }
  | { readonly asks: number }
  | { readonly ended: number };

/** What terminal.py writes besides, such as an error of Python, is no fact. */
const readFacts = (text: string): Fact[] =>
  text.split('\n').flatMap((line) => (line.startsWith('{') ? (JSON.parse(line) as Fact) : []));
