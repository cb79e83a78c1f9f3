// Folders on other machines, through rclone, which reads S3, SFTP and some forty others.
import { existsSync } from 'node:fs';
import { runProgram } from '../support/program/command.ts';
import { redactPasswords } from '../support/redaction/passwords.ts';
import type { StorePlace } from './kind.ts';
import { resolvePath, type Tool, type ToolEnvironment } from './tool.ts';

/** @param what is there, for messages: `archives` @returns undefined for a directory of this machine */
export async function findRemote(
  address: string,
  what: string,
  { env, cwd }: ToolEnvironment,
): Promise<{ readonly tool: Tool; readonly path: string } | undefined> {
  const all = { ...process.env, ...env };
  // `rclone:remote:path` is a remote of the user's own configuration.
  const remote = address.startsWith('rclone:')
    ? ownRemote(address.slice('rclone:'.length))
    : (s3Of(address, all) ?? (await sshOf(address, all)));
  if (!remote) return undefined;
  const name = `${what} in ${redactPasswords(address.replace(SETTINGS, ',…'))}`;
  const tool: Tool = {
    program: 'rclone',
    install:
      'Install rclone: `apt-get install rclone` on Debian and Ubuntu. Or set `from.fetch` in the drill file to a command that downloads the backups to a local directory.',
    store: name,
    env: { ...env, ...remote.env },
    cwd,
  };
  return { tool, path: remote.path };
}

/** Whether rclone reads at this address, rather than a directory of this machine. */
export const isRemote = (address: string): boolean =>
  address.startsWith('rclone:') || s3Of(address, {}) !== undefined || isSsh(address);

/** A retry would start the output again from its beginning. */
export const ONCE = ['--retries=1', '--contimeout=20s'];

type Environment = Readonly<Record<string, string | undefined>>;

/** The path is in rclone's syntax. */
type Remote = Readonly<{ path: string; env: Environment }>;

/** Of a remote that is written out: `:s3,access_key_id=…,secret_access_key=…:bucket`. */
const SETTINGS = /(?<=^(?:rclone:)?:?[\w .-]+),(?:"[^"]*"|'[^']*'|[^:])*/;

/** Settings may be keys, so they are in no argument: rclone gets another name for the remote that has them. */
const ownRemote = (path: string): Remote =>
  SETTINGS.test(path)
    ? { path: 'drill:', env: { RCLONE_CONFIG_DRILL_TYPE: 'alias', RCLONE_CONFIG_DRILL_REMOTE: path } }
    : { path, env: {} };

/** `s3://bucket/path`, as aws writes it, or `s3:https://server/bucket/path`, as restic does. */
function s3Of(address: string, env: Environment): Remote | undefined {
  const [, server, path] = /^s3:(?:\/\/|(https?:\/\/[^/]+|[^/]+\.[^/]+)\/)(.+)$/.exec(address) ?? [];
  if (path === undefined) return undefined;
  // These two are offen/docker-volume-backup's.
  const companion = env['AWS_ENDPOINT'] && `${env['AWS_ENDPOINT_PROTO'] ?? 'https'}://${env['AWS_ENDPOINT']}`;
  const endpoint = server ?? env['AWS_ENDPOINT_URL_S3'] ?? env['AWS_ENDPOINT_URL'] ?? companion;
  const region = env['AWS_REGION'] ?? env['AWS_DEFAULT_REGION'];
  return {
    path: `:s3:${path}`,
    env: {
      RCLONE_S3_ENV_AUTH: 'true',
      RCLONE_S3_PROVIDER: endpoint === undefined ? 'AWS' : 'Other',
      ...(endpoint !== undefined && { RCLONE_S3_ENDPOINT: endpoint }),
      ...(region !== undefined && { RCLONE_S3_REGION: region }),
      // rclone fails to find credentials when this is set.
      AWS_CA_BUNDLE: undefined,
      ...(env['AWS_CA_BUNDLE'] && { RCLONE_CA_CERT: env['AWS_CA_BUNDLE'] }),
    },
  };
}

const SSH_URL = /^(?:ssh|sftp):\/\/(?:([^@/]+)@)?([^:/]+)(?::(\d+))?(\/.*)$/;
const SSH_SHORT = /^([^@/:]+)@([^:/]+)()():(.+)$/;
export const isSsh = (address: string): boolean => SSH_URL.test(address) || SSH_SHORT.test(address);

/** `ssh://me@host:22/path`, `sftp://…`, or `me@host:path`, with the settings of `~/.ssh/config`. */
async function sshOf(address: string, env: Environment): Promise<Remote | undefined> {
  const url = SSH_URL.exec(address);
  const short = SSH_SHORT.exec(address);
  const [, user, host, port, path] = url ?? (short && [...short.slice(0, 4), short[5]]) ?? [];
  if (host === undefined || path === undefined) return undefined;
  const args = ['-G', ...(user ? ['-l', user] : []), ...(port ? ['-p', port] : []), '--', host];
  const lines = (await runProgram('ssh', args, { hint: 'Install an ssh client.' })).split('\n');
  const valuesOf = (key: string): string[] =>
    lines.filter((line) => line.startsWith(`${key} `)).map((line) => line.slice(key.length + 1));
  const firstOf = (paths: readonly string[]): string | undefined =>
    paths.map((path) => resolvePath('/', path)).find((path) => existsSync(path));
  const knownHosts = firstOf((valuesOf('userknownhostsfile')[0] ?? '').split(' '));
  const [name = host, number = '22'] = [valuesOf('hostname')[0], valuesOf('port')[0]];
  return {
    path: `:sftp:${path}`,
    env: {
      RCLONE_SFTP_HOST: valuesOf('hostname')[0],
      RCLONE_SFTP_USER: valuesOf('user')[0],
      RCLONE_SFTP_PORT: valuesOf('port')[0],
      // An agent also has the keys with a passphrase.
      RCLONE_SFTP_KEY_FILE: env['SSH_AUTH_SOCK'] ? undefined : firstOf(valuesOf('identityfile')),
      RCLONE_SFTP_KNOWN_HOSTS_FILE: knownHosts,
      RCLONE_SFTP_HOST_KEY_ALGORITHMS:
        knownHosts && (await knownAlgorithms(number === '22' ? name : `[${name}]:${number}`, knownHosts)),
      // Run no command there: it only reads files.
      RCLONE_SFTP_SHELL_TYPE: 'none',
    },
  };
}

/** OpenSSH asks a server for a key that it knows. rclone takes any, and then finds that it is another. */
async function knownAlgorithms(server: string, knownHosts: string): Promise<string | undefined> {
  const lines = await runProgram('ssh-keygen', ['-F', server, '-f', knownHosts]).catch(() => '');
  const types = [...lines.matchAll(/^[^#@\s]\S* (\S+) /gm)].map(([, type = '']) =>
    type === 'ssh-rsa' ? 'rsa-sha2-512 rsa-sha2-256 ssh-rsa' : type,
  );
  return [...new Set(types)].join(' ') || undefined;
}

/** For a folder of this machine, or one that rclone reads. */
export const placeOfAddress = (address: string): StorePlace => ({
  packages: isRemote(address) ? ['rclone'] : [],
  usesSsh: isSsh(address),
  path: isRemote(address) ? undefined : address,
});
