// Errors of a runbook that are due to the lab: on the new manager, the same line may succeed.
import { isOfMachine } from '../../support/program/machine-failure.ts';

const HOST = String.raw`["']?(?:https?://)?(?<host>[\w-]+(?:\.[\w-]+)*\.[a-z]{2,})\b`;
const NETWORK = [
  new RegExp(String.raw`could not resolve host(?:name)?:? ${HOST}`, 'i'),
  new RegExp(String.raw`(?:lookup|resolve|unable to resolve host address|Could not resolve) ${HOST}`, 'i'),
  new RegExp(
    String.raw`${HOST}['"]?: (?:Temporary failure in name|Name or service not known|no address)`,
    'i',
  ),
  new RegExp(`could not connect to the endpoint URL: ${HOST}`, 'i'),
  /could not resolve hostname (?<host>[\w-]+)/i,
  /network is unreachable/i,
];
const IMAGE = /Unable to find image '(?<image>[^']+)' locally|No such image: (?<other>\S+)/;
/** Not a path: a script that is missing is a mistake. */
const PROGRAM = /(?:^|[\s:])(?<program>[\w.-]+): (?:command )?not found\s*$/m;
const ENGINE = /cannot connect to the docker daemon|error during connect/i;
const KERNEL =
  /read-only file system|operation not permitted|not been booted with systemd|\bbus connection\b/i;

/** With Ctrl-C, by the kernel when memory ran out, by its engine. */
const KILLED = [130, 137, 143];

/**
 * Returns why the error says nothing about the runbook, with what to do; undefined if it does.
 * @param said what the command has printed
 * @param isInContainer whether it is about a container that the runbook has started: that is the same in production
 */
export function limitOfLab(exitCode: number, said = '', isInContainer = false): string | undefined {
  const { image, other = image } = IMAGE.exec(said)?.groups ?? {};
  if (other !== undefined)
    return `the lab does not have the image ${other}: add it to \`pulls\` in \`runbook\``;
  for (const pattern of NETWORK) {
    const found = pattern.exec(said);
    const to = found?.groups?.['host'] ? ` to ${found.groups['host']}` : '';
    if (found)
      return `the lab has no outside network access${to}. If this command downloads the backup, the lab can imitate that server: under \`restore\` in the drill file, add \`'<host>:<path>': { files: <path in the backup> }\`, with the host and path that the command uses`;
  }
  const { program } = (exitCode === 127 && !isInContainer && PROGRAM.exec(said)?.groups) || {};
  if (program !== undefined)
    return `the lab does not have the program ${program}: add its Debian package to \`packages\` in \`runbook\``;
  if (ENGINE.test(said)) return 'no Docker daemon is reachable at that address in the lab';
  if (KERNEL.test(said) && !isInContainer)
    return 'the lab does not allow changes to the host, such as its kernel or systemd';
  if (isOfMachine(said)) return 'the host of the lab is out of disk space, memory or another resource';
  return KILLED.includes(exitCode) ? 'the command was interrupted or killed' : undefined;
}
