// The user's own `docker compose` and `docker stack deploy`, with their files in their folder: as the restore runs them, and as people type them.
import { dirname, relative } from 'node:path';
import { findCompose } from '../../lab/compose-program.ts';
import { engineEnvironment } from '../../lab/engine/connect.ts';
import { stackDeployOptions } from '../../lab/swarm/docker-cli.ts';
import { asComposeFile } from '../../pipeline/deploy/overlay.ts';
import { environmentIn } from '../../project/compose/docker-environment.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { runProgram } from '../../support/program/command.ts';
import { commandLine } from '../../support/program/shell.ts';
import { programFrom, PROJECT } from '../../support/project.ts';
import { currentSignal } from '../../support/trace.ts';
import type { ComposeFiles, Deployed } from './compose-files.ts';

const folderOf = ({ project, files: [file = ''] }: StackFacts): string => project?.folder ?? dirname(file);

/** @param overlay one more compose file, as data, on the standard input */
const run = (
  { request, machine, stack }: Deployed,
  [program = '', ...words]: readonly string[],
  overlay?: object,
): Promise<string> =>
  runProgram(program, words, {
    cwd: folderOf(stack),
    extendEnv: false,
    env: { ...environmentIn(folderOf(stack), request.env), ...engineEnvironment(machine.host) },
    cancelSignal: currentSignal(),
    ...(overlay && { input: asComposeFile(overlay) }),
  });

async function compose(deployed: Deployed, words: readonly string[], overlay?: object): Promise<void> {
  await run(
    deployed,
    [...(await findCompose()), '--ansi', 'never', ...optionsOf(deployed, overlay), ...words],
    overlay,
  );
}

function optionsOf({ stack }: Deployed, overlay?: object): string[] {
  const { options = [], foundFiles = [] } = stack.project ?? {};
  return [...options, ...(overlay ? [...foundFiles, '-'] : []).flatMap((file) => ['--file', file])];
}

const deployWords = ({ name, files }: StackFacts, options: readonly string[]): string[] => [
  ...['docker', 'stack', 'deploy', ...files.flatMap((file) => ['--compose-file', file])],
  ...[...options, name],
];

/** @throws DrillError `command-missing` if this computer has no docker CLI */
export const findDeployOptions = (): Promise<string[]> =>
  stackDeployOptions({
    exec: ([program = '', ...words]) =>
      runProgram(program, words, {
        hint: 'Install the docker CLI on this computer: the restore needs it to deploy the stacks.',
      }),
  });

async function deployStack(deployed: Deployed, overlay: object): Promise<void> {
  await run(
    deployed,
    deployWords(deployed.stack, ['--compose-file', '-', ...(await findDeployOptions())]),
    overlay,
  );
}

export const AS_WRITTEN: ComposeFiles = {
  hasLocalVolumes: false,
  areProvidedFor: false,
  constraintsOf: ({ constraints }) => constraints,
  deployStack,
  compose,
};

/** Returns a line that works in any folder. It has no value of the drill's variables, and gets them from the drill. */
function typed({ request, machine, stack }: Deployed, argv: readonly string[], overlay?: object): string {
  const print = `${programFrom(PROJECT)} ${commandLine(['restore', relative(PROJECT, request.file), '--print-env'])}`;
  const values =
    Object.keys(request.env).length === 0
      ? []
      : [commandLine(['cd', PROJECT]), `values=$(${print})`, 'eval "$values"'];
  const parts = new Set([
    ...values,
    commandLine(['cd', folderOf(stack)]),
    machine.selector + commandLine(argv) + (overlay ? ` <<<${commandLine([asComposeFile(overlay)])}` : ''),
  ]);
  return `(${[...parts].join(' && ')})`;
}

export const typedCompose = async (
  deployed: Deployed,
  words: readonly string[],
  overlay?: object,
): Promise<string> =>
  typed(deployed, [...(await findCompose()), ...optionsOf(deployed, overlay), ...words], overlay);

export const typedDeploy = (deployed: Deployed): string =>
  typed(deployed, deployWords(deployed.stack, ['--with-registry-auth']));
