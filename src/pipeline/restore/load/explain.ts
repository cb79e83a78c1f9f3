// Says why a tool has not restored a backup.
import { DrillError, finding, usage } from '../../../support/errors.ts';
import { commandReason } from '../../../support/program/command-reason.ts';
import { isProgram } from '../../../support/redaction/programs.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { dataStoreOf } from '../../../databases/recognise.ts';
import { isTyped, type LoadTarget } from '../../../project/drill-file/load-target.ts';
import { cannotAsk } from '../../../support/own-question.ts';

/** What clients say of a server that still starts. A message about the data has none of it. */
export const NOT_READY =
  /connection refused|connect(?:ion)? (?:failed|error)|can(?:no|')t (?:contact|connect)|could not connect|failed to connect|unable to connect|no reachable servers|server selection (?:error|timeout)|not (?:yet )?(?:ready|running|available)|service unavailable|starting up|context deadline exceeded|no primary/i;

/** Whether the same command may succeed a little later. */
export const isNotReady = (error: unknown, service: ServiceFacts): boolean =>
  error instanceof DrillError &&
  error.code === 'not-loaded' &&
  [NOT_READY, dataStoreOf(service)?.notReady].some((said) => said?.test(`${error.message}\n${error.output}`));

/** What the engine and shells say of a program that the image does not have. */
const NO_PROGRAM =
  /executable file not found|stat \S+: no such file or directory|^(?:\S*sh|exec|env): (?:line )?(?:\d+: )?(?:eval: )?\S+: (?:command )?not found$/im;
const NO_SHELL = /"(?:\/bin\/)?sh": (?:executable file not found|stat)/;
const MISSING_NAME = /([\w.-]+)"?: (?:executable file not found|stat |(?:command )?not found$)/gm;

/** Returns only a known name: any other word in the output may be data. */
const missingProgramIn = (output: string): string | undefined =>
  [...output.matchAll(MISSING_NAME)].map(([, word = '']) => word).find(isProgram);

/** What servers say of the account that the drill has found in the variables of their image. */
const NOT_LET_IN =
  /authentication (?:failed|required)|requires authentication|unauthori[sz]ed|not authori[sz]ed|returned error: 40[13]|access denied|access key id|signature we calculated/i;

/** @param printed standard output and error: some tools say there why they failed */
export const notLoaded = (program: string, exitCode: number, printed: string): DrillError =>
  finding(commandReason(program, exitCode, printed, { isNamed: true }), {
    code: 'not-loaded',
    output: printed,
  });

const NOT_LOADED_HINT =
  'Read the log of the backup job to see whether the backup is complete. Also check that the image in the compose file has the same version as in production, or a newer one.';

/** Nothing of what the tool printed is kept but its reason. */
export function explainTool(error: DrillError, { name, service, by, path }: LoadTarget): DrillError {
  const { code, blame, message, output = '' } = error;
  const all = `${message}\n${output}`;
  const known = isTyped(by) ? dataStoreOf(service)?.tool?.(service) : undefined;
  const hint =
    error.hint ??
    (known &&
      `Either the backup or your own restore command (\`restore.${name}.with\` in the drill file) may be at fault. To find out, run the drill once without \`with\`: swarm-drill then runs ${known.name} itself. If that works, fix your command. If not, fix the backup.`);
  if (!isTyped(by) && (NO_SHELL.test(all) || NO_PROGRAM.test(all))) {
    const program = missingProgramIn(all);
    return usage(
      program === undefined
        ? `restore.${name}: the image ${service.image} lacks a program that the built-in restore command needs (${message})`
        : `restore.${name}: the image ${service.image} has no \`${program}\`, which the built-in restore command needs`,
      `Write your own restore command, using only programs that the image has. In the drill file, replace this entry with \`${name}: { load: ${path}, with: <your command> }\`.`,
    );
  }
  if (NO_SHELL.test(all))
    return usage(
      `restore.${name}: the image ${service.image} has no shell`,
      'Your restore command in the drill file is a string, which needs a shell. Write the command as a list instead: `with: [<program>, <argument>, $BACKUP]`. swarm-drill replaces $BACKUP with the path of the backup file.',
    );
  if (NO_PROGRAM.test(all))
    return usage(
      `your restore command (\`restore.${name}.with\` in the drill file) calls a program that is not installed in the image ${service.image}`,
      'Correct the name of the program in that command, or use a program that the image has.',
    );
  if (!isTyped(by) && NOT_LET_IN.test(all))
    return cannotAsk(
      `sign in to the service ${name}`,
      new DrillError(message, { code }),
      'In the compose file, give the service its credentials in the environment variables that its image documents. Or, in the drill file, add `with` to the `restore` entry of the service, and set it to your own restore command that logs in. Do not write a production password into the drill file.',
    );
  const reason =
    code === 'not-loaded'
      ? `the restore command failed in service ${name}: ${message}`
      : `${message} (service ${name})`;
  const ofCommand = isTyped(by)
    ? `First check your own restore command (\`restore.${name}.with\` in the drill file). `
    : '';
  return blame === 'finding'
    ? finding(reason, { code, hint: hint ?? `${ofCommand}${NOT_LOADED_HINT}` })
    : new DrillError(reason, { code, blame, hint });
}
