// How often a service has ended and started again, whether Swarm replaces its container or the engine restarts it, and what it said last.
import { stripVTControlCharacters } from 'node:util';
import type { ContainerInspection, LogLines } from '../../lab/engine/api.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { errorLine, reasonOfEnd } from '../../support/program/command-reason.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import { STEADY_AFTER } from '../../lab/swarm/service/steady.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { listOfService } from '../../lab/swarm/service/containers.ts';
import { noteLastLines } from '../../support/redaction/left-out.ts';

export interface Container {
  readonly node: Node;
  readonly inspection: ContainerInspection;
}

export interface Lives {
  /** Of several, the one that started last. */
  readonly running: Container | undefined;
  /** It may run again by now. */
  readonly lastEnded: Container | undefined;
  readonly ends: number;
  /** Whether it has ended before, and has not yet run clearly longer than it did then. */
  readonly isRestarting: boolean;
}

/** In ms. A service that ended after a longer time has not failed at its start. */
const LONGEST_START = 30_000;

/** @param service its full name @param since ms since 1970: containers that ended before then were stopped by the drill */
export async function readLives(swarm: Pick<Swarm, 'nodes'>, service: string, since = 0): Promise<Lives> {
  const all = (await Promise.all(swarm.nodes.map((node) => listContainers(node, service))))
    .flat()
    .sort((a, b) => startOf(b.inspection) - startOf(a.inspection));
  const running = all.find(({ inspection: { State } }) => State.Status === 'running');
  const ended = all.filter(({ inspection }) => endsOf(inspection) > 0 && endOf(inspection) >= since);
  const longest = Math.max(0, ...ended.map(({ inspection }) => lengthOfLife(inspection)));
  const needed = STEADY_AFTER * 1000 + Math.min(2 * longest, LONGEST_START);
  return {
    running,
    lastEnded: ended[0],
    ends: ended.reduce((sum, { inspection }) => sum + (wasKilled(inspection) ? 0 : endsOf(inspection)), 0),
    isRestarting: running
      ? ended.length > 0 && Date.now() - startOf(running.inspection) < needed
      : all.some(({ inspection }) => inspection.State.Restarting),
  };
}

async function listContainers(node: Node, service: string): Promise<Container[]> {
  const { containers } = node.engine;
  const listed = await listOfService(node.engine, service);
  const inspections = await Promise.all(listed.map(({ Id }) => ignoreNotFound(containers.inspect(Id))));
  return inspections.flatMap((inspection) => (inspection ? { node, inspection } : []));
}

const startOf = ({ State }: ContainerInspection): number => Date.parse(State.StartedAt);
const endOf = ({ State }: ContainerInspection): number => Date.parse(State.FinishedAt);
const endsOf = ({ RestartCount, State }: ContainerInspection): number =>
  RestartCount + Number(State.Status === 'exited');

/** As the drill ends all tasks before it empties their volumes. */
const wasKilled = ({ State }: ContainerInspection): boolean => State.ExitCode === 137 && !State.OOMKilled;

/** In ms. The engine forgets when the earlier lives of a restarted container began: then it is their mean. */
const lengthOfLife = (container: ContainerInspection): number =>
  container.State.Status === 'running'
    ? (endOf(container) - Date.parse(container.Created)) / container.RestartCount
    : endOf(container) - startOf(container);

/** Time and process, which servers write before each line. */
const LOGGED_AT =
  /^\d{4}[-/]\d\d[-/]\d\d(?: +|T)[\d:.,]+Z?(?: [A-Z]{3,4}(?= \[))?(?: \[\d+\]| \d+(?= \[))? +/gm;
const SHOWN_LINES = 25;
const READ_LINES = 200;

/** Returns why a container has ended, in its own words, and the end of its log. @param name of its service, for people */
export async function readLastWords({ node, inspection }: Container, name: string, otherwise: string) {
  const hasRestarted = inspection.State.Status === 'running';
  const read = (time: LogLines = {}): Promise<string> =>
    node.engine.containers.logs(inspection.Id, { tail: READ_LINES, ...time });
  // The engine notes the start a moment late: a program that fails at once has said everything by then.
  const ofLastLife =
    inspection.RestartCount > 0 || hasRestarted
      ? await read({ [hasRestarted ? 'until' : 'since']: startOf(inspection) / 1000 })
      : '';
  const log = ofLastLife || (await read());
  const logged = reasonOfEnd(stripVTControlCharacters(log).replaceAll(LOGGED_AT, ''));
  const source = `the log of service "${name}"`;
  noteLastLines(source, logged ?? otherwise, log);
  const reason = logged === undefined ? `${otherwise} (service ${name})` : `${source} says "${logged}"`;
  return { reason, output: log.trimEnd().split('\n').slice(-SHOWN_LINES).join('\n') };
}

/** Returns the last error that a running container has logged; undefined if there is none. */
export async function readLastError({ node, inspection }: Container): Promise<string | undefined> {
  const log = await node.engine.containers.logs(inspection.Id, { tail: READ_LINES });
  return errorLine(log.replaceAll(LOGGED_AT, ''));
}

/** Returns the suffix of a message that quotes what `readLastError` found; empty if it found nothing. */
export const quoteLastError = (error: string | undefined): string =>
  error === undefined ? '' : ` (the service logged: ${error})`;
