// Runs the team's own test suite against the restored services. Unlike an expectation, it runs once and is not part of the RTA.
import { shown, withoutTyped } from '../../../support/redaction/shown-text.ts';
import { retryUnstarted } from '../../../lab/engine/process.ts';
import { type ContainerProcess, sendInput } from '../../../lab/engine/start-process.ts';
import type { Observation } from '../../../model/check.ts';
import { observed, unproven } from '../../../model/observation.ts';
import { orTimedOut } from '../../../support/abort.ts';
import { minutes, type Seconds } from '../../../support/clock.ts';
import { DrillError, reasonOf, usage } from '../../../support/errors.ts';
import { waitUntil } from '../../../support/poll.ts';
import { asSettings, typedCommand } from '../../../support/program/typed-command.ts';
import { noteLastLines } from '../../../support/redaction/left-out.ts';
import { harmlessLines } from '../../../support/redaction/sentence.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { awaitHealthchecks } from '../../deploy/healthchecks.ts';
import type { Session, Stacks } from '../../deploy/session.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { findService } from '../../../project/mounts/lookup.ts';
import type { RestoredStacks } from './restored.ts';
import type { MakeChecks } from './row.ts';
import {
  aboutTests,
  describeFailure,
  describeTimeout,
  describeUnstarted,
  found,
  PASSED,
  TESTS,
  withLastLine,
} from './wording/own-tests.ts';

type Suite = NonNullable<BackupDrill['tests']>;

interface SuiteResult {
  /** Undefined after a timeout. */
  readonly exitCode: number | undefined;
  /** The last lines of standard output, then those of standard error. */
  readonly output: string;
}

const DEFAULT_TIMEOUT = minutes(10);
/** For each of the two streams. */
const KEPT = { lines: 24, characters: 65_536 };
/** The exit codes of a command that is not executable or not found: a mistake in the drill, not in the backup. */
const NOT_RUNNABLE: readonly number[] = [126, 127];

export const ownTests: MakeChecks = (restored) => {
  const { tests } = restored.drill;
  if (!tests) return [];
  return [
    {
      kind: 'own-tests',
      ...aboutTests(tests.in, shown('command', lineOf(tests))),
      required: true,
      covers: [],
      observe: async () => judge(await runSuite(restored.asked, tests), tests, restored),
    },
  ];
};

/** @throws DrillError `usage` for a service that no stack has, or that the drill leaves out */
export function findTestService(
  tests: Suite,
  { stacks, leftOut }: Pick<Stacks, 'stacks' | 'leftOut'>,
): ServiceFacts {
  const service = findService(tests.in, stacks, 'tests.in');
  if (!leftOut.has(service.fullName)) return service;
  throw usage(
    `the field \`tests.in\` names the service "${tests.in}", but the drill does not start that service, because it is listed under \`leave-out\``,
    'Set `tests.in` to a service that the drill starts, or remove this service from `leave-out`.',
  );
}

const lineOf = ({ command }: Suite): string => [command].flat().join(' ');

async function runSuite(session: Session, tests: Suite): Promise<SuiteResult> {
  const { fullName } = findTestService(tests, session);
  // First, because a container may be replaced during this wait.
  await awaitHealthchecks(session);
  // No expectation has waited for a service that only hosts the tests.
  const { node, id } = await waitUntil(`a container of ${tests.in}`, async () => ({
    done: await session.swarm.taskContainer(fullName),
  }));
  const { argv, env } = typedCommand(tests.command);
  return retryUnstarted(async () => {
    const running = await node.engine.containers.startProcess(id, argv, { env: asSettings(env) });
    return readResult(running, tests.timeout ?? scaled(DEFAULT_TIMEOUT));
  });
}

async function readResult(running: ContainerProcess, timeout: Seconds): Promise<SuiteResult> {
  let stdout = '';
  const readToEnd = async (): Promise<number> => {
    await sendInput(running);
    for await (const chunk of running.io.setEncoding('utf8') as AsyncIterable<string>)
      stdout = (stdout + chunk).slice(-KEPT.characters);
    return running.exitCode();
  };
  const timedOut = new Error('timeout');
  const exitCode = await orTimedOut(timeout, readToEnd, timedOut).catch((error: unknown) => {
    // Docker can't kill an exec process. It ends with its container.
    running.io.destroy();
    if (error === timedOut) return undefined;
    throw error;
  });
  const lines = [stdout, running.stderr()].flatMap((text) => text.trimEnd().split('\n').slice(-KEPT.lines));
  return { exitCode, output: lines.join('\n') };
}

function judge({ exitCode, output }: SuiteResult, tests: Suite, { drill }: RestoredStacks): Observation {
  const lines = harmlessLines(output)
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => (drill.backup === undefined ? withoutArguments(line, tests) : line));
  const [lastLine] = lines.slice(-1).map((line) => (isLegible(line) ? line : '…'));
  if (exitCode === 0)
    return observed({ compared: 1, differences: [], detail: withLastLine(PASSED, lastLine) });
  if (exitCode !== undefined && NOT_RUNNABLE.includes(exitCode)) {
    noteLastLines(TESTS, describeUnstarted(exitCode), output);
    return unproven(found('own-tests-not-started', { exitCode, lastLine }));
  }
  const timeoutSeconds = tests.timeout ?? scaled(DEFAULT_TIMEOUT);
  const [fault, reason] =
    exitCode === undefined
      ? [found('own-tests-timed-out', { timeoutSeconds, output: lines }), describeTimeout(timeoutSeconds)]
      : [found('own-tests-failed', { exitCode, output: lines }), describeFailure(exitCode)];
  noteLastLines(TESTS, reason, output);
  return observed({ compared: 1, differences: [fault], detail: withLastLine(reason, lastLine) });
}

/** A line in which most words are masked says nothing. */
function isLegible(line: string): boolean {
  const words = line.split(/\s+/);
  return words.filter((word) => word === '…').length * 2 <= words.length;
}

/** Test runners echo their command line, which may contain a production password. */
const withoutArguments = (line: string, tests: Suite): string =>
  reasonOf(withoutTyped(new DrillError(line, { code: 'command-failed' }), lineOf(tests), 'command'));
