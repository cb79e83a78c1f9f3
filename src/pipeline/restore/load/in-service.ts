// Runs a program in the running container of a service.
import type { PassThrough } from 'node:stream';
import { execInTask, findTask } from '../../../lab/containers/task.ts';
import type { Seconds } from '../../../support/clock.ts';
import { DrillError } from '../../../support/errors.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import type { Run } from '../../../databases/tool.ts';
import type { Session } from '../../deploy/session.ts';
import { asSettings } from '../../../support/program/typed-command.ts';
import type { Command } from './command.ts';
import { notLoaded, NOT_READY } from './explain.ts';
import { endWhenSilent } from './silence.ts';

export interface RunOptions extends Pick<Run, 'image' | 'user'> {
  readonly input: PassThrough;
  /** It is ended if it reads, prints and computes nothing for so long. */
  readonly silence: Seconds;
}

/** @returns its standard output @throws DrillError `not-loaded`, a finding with the end of what it printed */
export async function runInService(
  { swarm }: Session,
  { fullName }: ServiceFacts,
  { argv, env, program }: Command,
  { input, silence }: RunOptions,
): Promise<string> {
  const task = await findTask({ swarm, service: fullName });
  const printed: string[] = [];
  try {
    const { output } = await execInTask(task, argv, {
      input,
      env: asSettings(env),
      code: 'not-loaded',
      ownFailure: NOT_READY,
      read: (stdout) => endWhenSilent(stdout, { program, input, silence, printed, ...task }),
    });
    return output;
  } catch (error) {
    if (!(error instanceof DrillError) || error.code !== 'not-loaded') throw error;
    throw notLoaded(program, error.exitCode ?? 1, [...printed, error.output].join('\n'));
  }
}
