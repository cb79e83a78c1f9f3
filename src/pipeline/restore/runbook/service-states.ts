// Finds out from its calls of Docker whether a runbook needs running services, and whether it leaves them running.
import { isPython, listCalls } from '../../../support/shell/calls.ts';
import { deploysStack, type DockerCall, dockerCallsIn } from '../../scripts/docker-call.ts';
import type { Runbook } from './read-runbook.ts';

type Script = Pick<Runbook, 'script'>;

const hasOption = ({ options }: DockerCall, name: string): boolean => options.some(([one]) => one === name);

const starts = (docker: DockerCall): boolean =>
  deploysStack(docker) ||
  ['up', 'create', 'service create'].includes(docker.verb) ||
  (docker.verb === 'run' && hasOption(docker, '--name') && !hasOption(docker, '--rm'));

const needsRunning = (docker: DockerCall): boolean =>
  /^(?:exec|cp|start|restart|service (?:scale|update))$/.test(docker.verb) ||
  hasOption(docker, '--volumes-from');

/** Returns the first line that needs a service, if no line before it has started one. In a function, nobody knows what comes first. */
export function findNeedOfRunning({ script }: Script): number | undefined {
  if (isPython(script)) return findNeedInPython(script);
  const calls = dockerCallsIn(listCalls(script));
  const [start, need] = [calls.findIndex(starts), calls.findIndex(needsRunning)];
  const { call } = calls[need] ?? {};
  return call && (start < 0 || (need < start && !call.isInFunction)) ? call.line : undefined;
}

/** Python has its words in quotes, often one on each line. */
function findNeedInPython(script: string): number | undefined {
  const needs = script.search(/["'](?:exec|cp|scale)["']/);
  if (needs < 0 || !/["']docker/.test(script) || /["'](?:up|deploy)["']/.test(script)) return undefined;
  return script.slice(0, needs).split('\n').length;
}

/** Whether the last command that starts or stops services stops them. */
export function endsStopped({ script }: Script): boolean {
  const calls = listCalls(script);
  const docker = dockerCallsIn(calls);
  const lastStart = docker.findLastIndex(
    (one) => deploysStack(one) || /^(?:up|start|restart)$/.test(one.verb),
  );
  // A trap may start them at the end, wherever it stands.
  if (lastStart >= 0 && calls.some(({ program }) => program === 'trap')) return false;
  return docker.findLastIndex(({ verb }) => /^(?:down|stop|stack down)$/.test(verb)) > lastStart;
}

/** Whether a command starts all services of a stack or project, and not only those that it names. */
export const startsAll = ({ script }: Script): boolean =>
  dockerCallsIn(listCalls(script)).some(
    (one) => starts(one) && (one.verb !== 'up' || one.operands.length === 0),
  );
