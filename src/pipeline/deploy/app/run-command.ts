// Runs a drill's own command in a service, as a step of the report and a line of its runbook.
import { execIn } from '../../../lab/containers/operator-command.ts';
import { currentRun, hasStoredData } from '../../../drill/current-run.ts';
import { readRecordedText } from '../../../drill/recorded-text.ts';
import { isOfLab } from '../../../drill/verdict/error-meaning.ts';
import { execInContainer } from '../../../lab/engine/process.ts';
import type { ExecOptions } from '../../../lab/engine/start-process.ts';
import { DrillError, finding, reworded } from '../../../support/errors.ts';
import { commandLine, quoteForShell } from '../../../support/program/shell.ts';
import { asSettings, typedCommand } from '../../../support/program/typed-command.ts';
import { redactJobOutput } from '../../../support/redaction/job-output.ts';
import { forTerminal } from '../../../support/redaction/left-out.ts';
import { knowSecrets } from '../../../support/redaction/names.ts';
import { secretsIn } from '../../../support/redaction/passwords.ts';
import { shownScript } from '../../../support/redaction/shell.ts';
import { operatorCommand, step } from '../../../support/trace.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';

type Command = string | readonly string[];

/** In characters. */
const MAX_TITLE = 60;

/** @throws DrillError `no-task`; `command-failed`, which is a finding during the backup */
export async function runCommand(
  swarm: Swarm,
  service: ServiceFacts,
  command: Command,
  options: ExecOptions,
): Promise<string> {
  const { env: settings = [], user, input } = options;
  const variables: Record<string, string> = Object.fromEntries(
    settings.map((setting) => setting.split(/=(.*)/s)).map(([name = '', value = '']) => [name, value]),
  );
  knowSecrets(secretsIn(variables));
  const text = typeof command === 'string' ? command : commandLine(command);
  const isPublic = await isInReport(command);
  const shown = (isPublic ? hideSecrets(text) : shownScript(text)).trim();
  const { node, id, project } = await swarm.taskContainer(service.fullName);
  const flags = [
    ...(user === undefined ? [] : ['-u', user]),
    ...Object.keys(variables).flatMap((name) => ['-e', name]),
  ];
  const line = [
    execIn(service.fullName, project, flags),
    typeof command === 'string' ? `sh -c ${quoteForShell(shown)}` : shown,
    ...(input === undefined ? [] : ['< <input>']),
  ].join(' ');
  const { argv, env } = typedCommand(command);
  try {
    return await step(
      `run in ${service.name}: ${titleOf(shown)}`,
      () => execInContainer(node.engine, id, argv, { ...options, env: [...settings, ...asSettings(env)] }),
      operatorCommand(node, line),
    );
  } catch (error) {
    if (!(error instanceof DrillError) || error.code !== 'command-failed') throw error;
    // An error that is created here has the drill's line in its stack.
    if (currentRun()?.phase !== 'backup' || isOfLab(error)) throw reworded(error, error.message);
    throw finding(error.message, {
      code: error.code,
      node: node.name,
      command: text,
      output: redactJobOutput(error.output ?? ''),
      isOwnOutput: isPublic && !hasStoredData(),
    });
  }
}

/** Whether the report has the command anyway, in the drill's source. One that is built at run time may contain unknown secrets. */
async function isInReport(command: Command): Promise<boolean> {
  const run = currentRun();
  const source = run ? await readRecordedText(run.drill).catch(() => '') : '';
  return [command].flat().every((part) => source.includes(part));
}

const hideSecrets = (text: string): string => text.split('\n').map(forTerminal).join('\n');

function titleOf(script: string): string {
  const line = script.replaceAll(/\s+/g, ' ');
  return line.length > MAX_TITLE ? `${line.slice(0, MAX_TITLE)}…` : line;
}
