// Runs a program in the running container of a service.
import type { PassThrough } from 'node:stream';
import { execInTask, findTask } from '../../../method/container/task.ts';
import type { Seconds } from '../../../support/clock.ts';
import { DrillError } from '../../../support/errors.ts';
import type { ServiceFacts } from '../../compose/facts.ts';
import type { Session } from '../../deploy/session.ts';
import { asSettings } from '../../../support/program/typed-command.ts';
import type { Command } from './command.ts';
import { notLoaded } from './explain.ts';
import { endWhenSilent } from './silence.ts';

export interface RunOptions {
  readonly input: PassThrough;
  /** It is ended if it reads, prints and computes nothing for so long. */
  readonly silence: Seconds;
}

/** @throws DrillError `not-loaded`, a finding with the end of what it printed */
export async function runInService(
  { swarm }: Session,
  { fullName }: ServiceFacts,
  { argv, env, program }: Command,
  { input, silence }: RunOptions,
): Promise<void> {
  const task = await findTask({ swarm, service: fullName });
  const printed: string[] = [];
  try {
    await execInTask(task, argv, {
      input,
      env: asSettings(env),
      code: 'not-loaded',
      read: (stdout) => endWhenSilent(stdout, { program, input, silence, printed, ...task }),
    });
  } catch (error) {
    if (!(error instanceof DrillError) || error.code !== 'not-loaded') throw error;
    const exitCode = Number(/exit code (\d+)/.exec(error.message)?.[1] ?? 1);
    throw notLoaded(program, exitCode, [...printed, error.output].join('\n'));
  }
}
