// What a failed command says that it lacks, and that production may have: a host, an image or a program.

const HOST = String.raw`["'‘]?(?:https?://)?(?<host>[\w-]+(?:\.[\w-]+)*\.[a-z]{2,})\b`;
const NETWORK = [
  new RegExp(String.raw`could not resolve host(?:name)?:? ${HOST}`, 'i'),
  new RegExp(`(?:lookup|resolve|resolve host address|bad address|translate host name) ${HOST}`, 'i'),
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
/** The shell takes the second word of `NAME=Big Shop` for a program. */
const IN_ENV_FILE = /^.*\.env(?:\.\w+)?: (?:line \d+: )?.*$/gm;

/** Returns undefined unless it could not reach a host outside the lab. Not every message names that host. */
export function findUnreached(said: string): { readonly host: string | undefined } | undefined {
  const match = NETWORK.map((pattern) => pattern.exec(said)).find((one) => one !== null);
  return match && { host: match.groups?.['host'] };
}

export function findLackingImage(said: string): string | undefined {
  const { image, other = image } = IMAGE.exec(said)?.groups ?? {};
  return other;
}

export const findLackingProgram = (exitCode: number | undefined, said: string): string | undefined =>
  exitCode === 127 ? PROGRAM.exec(said.replaceAll(IN_ENV_FILE, ''))?.groups?.['program'] : undefined;
