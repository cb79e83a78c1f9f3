// What an operator types to fill a volume as a method does, for a report's runbook.
import { commandLine } from '../../support/program/shell.ts';
import { type StepOptions, operatorCommand } from '../../support/trace.ts';
import type { ServiceTask } from './task.ts';
import type { Volume } from './volume.ts';

interface TypedCommand {
  /** Where the container mounts the volume. */
  readonly at: string;
  /** E.g. `<postgres image>`. */
  readonly image: string;
  readonly argv: readonly string[];
  /** File of the artifact that the program reads, fetched from the vault. Default none. */
  readonly input?: string;
}

/** A program in a container that mounts the volume. */
export const operatorContainerCommand = (
  { node, name }: Pick<Volume, 'node' | 'name'>,
  { at, image, argv, input }: TypedCommand,
): StepOptions =>
  operatorCommand(
    node,
    `docker run --rm${input === undefined ? '' : ' -i'} -v ${name}:${at} ${image} ${commandLine(argv)}${input === undefined ? '' : ` <${input}`}`,
  );

/** A program in the container of a service. */
export const inServiceCommand = ({ node, service, project }: ServiceTask, line: string): StepOptions =>
  operatorCommand(node, `${execIn(service, project)} ${line}`);

/** Returns what runs a program in the service. @param service its full name @param project if `docker compose` has started it */
export const execIn = (
  service: string,
  project: string | undefined,
  flags: readonly string[] = [],
): string =>
  project === undefined
    ? `${commandLine(['docker', 'exec', '-i', ...flags])} "$(docker ps -q -f ${commandLine([`label=com.docker.swarm.service.name=${service}`])})"`
    : commandLine([
        'docker',
        'compose',
        '-p',
        project,
        'exec',
        '-T',
        ...flags,
        service.slice(project.length + 1),
      ]);
