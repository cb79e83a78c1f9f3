// Reads the commands that a service runs, with the scripts of the project that it mounts, or that its image is built from.
import { basename } from 'node:path';
import { commandLine } from '../../../support/program/shell.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { backupReason } from '../../../project/compose/roles.ts';
import { readFile } from '../../../project/sidecars/container.ts';
import { mountedFilesOf } from '../../../project/sidecars/mounted-files.ts';
import { containerOf } from '../../../project/sidecars/of-stacks.ts';
import type { Call } from '../../../support/shell/call.ts';
import { listCalls } from '../../../support/shell/calls.ts';
import { SOURCES } from '../../../support/shell/started.ts';
import { interpreterOf } from '../../../pipeline/scripts/interpreter.ts';

/** @param command default: its own */
export function listCallsIn(service: ServiceFacts, stack: StackFacts, command?: string): Call[] {
  const container = containerOf(service, stack);
  return listCalls(command ?? container.command, container.workingDirectory, {
    values: service.environment,
    include: (path) => readFile(container, path),
    asRun: true,
  });
}

/**
 * Returns the commands that may make one backup in a sidecar that keeps running: the scripts that its own
 * command calls, or else those that it mounts, for cron.
 * @param script only this one, by its path in the container
 * @returns `isPartial` if arguments were left out, since they may contain a password
 */
export function findJobCommands(
  service: ServiceFacts,
  stack: StackFacts,
  script: string | undefined,
): { readonly commands: readonly string[]; readonly isPartial: boolean } {
  const own = listCallsIn(service, stack);
  const [first, second] = own.filter(({ within }) => within === undefined);
  // A script that is the whole command never ends: it is the loop, and not the job.
  const loop = second === undefined ? first?.included : undefined;
  const called = own.filter(
    ({ included, within, program }) =>
      included !== undefined &&
      within === loop &&
      !SOURCES.test(program) &&
      (script ?? included) === included,
  );
  if (called.length > 0) {
    const lengthOf = ({ words, program }: Call): number =>
      /^(?:ba|da)?sh$/.test(program) ? words.findIndex((word, at) => at > 0 && !word.startsWith('-')) + 1 : 1;
    return {
      commands: [...new Set(called.map((call) => commandLine(call.words.slice(0, lengthOf(call)))))],
      isPartial: called.some((call) => call.words.length > lengthOf(call)),
    };
  }
  const hasJobInline = backupReason('', { ...service, image: '', environment: {} }) !== undefined;
  const mounted = hasJobInline ? [] : mountedFilesOf(service, stack).map(({ target }) => target);
  const commands = (script === undefined ? mounted : [script]).flatMap((path) => {
    const text = readFile(containerOf(service, stack), path);
    const isScript = path === script || text?.startsWith('#!') === true || path.endsWith('.sh');
    // The file may lack the permission to be executed.
    return text !== undefined && isScript && path !== loop
      ? commandLine([...interpreterOf(basename(path), text, 'sh'), path])
      : [];
  });
  return { commands, isPartial: false };
}
