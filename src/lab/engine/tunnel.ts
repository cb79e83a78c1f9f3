// Reaches an engine behind ssh by forwarding its socket to a private directory. One connection carries all streams, without further logins
// or the limit on sessions.
import { spawn, type ChildProcess } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { seconds } from '../../support/clock.ts';
import { runProgram } from '../../support/program/command.ts';
import { lastLine } from '../../support/program/command-reason.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { waitUntil } from '../../support/poll.ts';
import { createPrivateFolder, type PrivateFolder } from '../../support/private-folder.ts';
import { connect, unreachableReason } from './connect.ts';

/** An address for `connect`, valid until disposed. */
export interface Endpoint extends AsyncDisposable {
  readonly host: string;
}

/** Failed pings before giving up: the engine may be starting. */
const MOST_REFUSALS = 5;

/** No prompts, no unknown host keys; notices a dead connection within 30 s. */
const OPTIONS = [
  ...['BatchMode=yes', 'ConnectTimeout=15', 'ServerAliveInterval=10', 'ServerAliveCountMax=2'],
  ...['ExitOnForwardFailure=yes', 'ControlPath=none'],
].flatMap((option) => ['-o', option]);

/** Asks the docker CLI there, since rootless engines use other sockets. */
const FIND_SOCKET =
  "docker context inspect --format '{{.Endpoints.docker.Host}}' 2>/dev/null || echo unix:///var/run/docker.sock";
/** Ends with its input, and so with this program, however that ends. */
const HOLD_OPEN = 'exec cat >/dev/null';

/**
 * Opens a tunnel with the ssh program and the user's configuration.
 * @param address `ssh://[user@]host[:port][/socket]`. Default: the socket that the docker CLI there uses
 * @throws DrillError `no-engine`
 */
export async function openTunnel(address: string): Promise<Endpoint> {
  const url = new URL(address);
  const target = [
    ...(url.username ? ['-l', decodeURIComponent(url.username)] : []),
    ...(url.port ? ['-p', url.port] : []),
    '--',
    url.hostname,
  ];
  // On a disk: what users have in memory goes when they log out, and a run of `nohup` still needs the tunnel.
  const folder = await createPrivateFolder({ at: tmpdir() });
  const socket = join(folder.path, 'docker.sock');
  try {
    const remote = url.pathname.length > 1 ? decodeURIComponent(url.pathname) : await findSocket(target);
    const forward = ['-T', ...OPTIONS, '-L', `${socket}:${remote}`];
    // In its own process group, so that Ctrl-C does not end it while drills still need the engine.
    const ssh = spawn('ssh', [...forward, ...target, HOLD_OPEN], {
      stdio: ['pipe', 'ignore', 'pipe'],
      detached: true,
    });
    await untilAnswered(ssh, `unix://${socket}`, remote);
    return { host: `unix://${socket}`, [Symbol.asyncDispose]: () => close(ssh, folder) };
  } catch (cause) {
    await folder[Symbol.asyncDispose]();
    throw new DrillError(`the engine at ${url.href} does not answer: ${reasonOf(cause)}`, {
      code: 'no-engine',
      hint: `Check that \`ssh ${target.filter((word) => word !== '--').join(' ')} docker version\` works without a prompt.`,
      cause,
    });
  }
}

async function findSocket(target: readonly string[]): Promise<string> {
  const host = (await runProgram('ssh', ['-T', ...OPTIONS, ...target, FIND_SOCKET])).trim();
  const url = URL.parse(host);
  if (url?.protocol !== 'unix:')
    throw new DrillError(`its docker CLI uses ${host}, which is not a socket on that machine`, {
      code: 'no-socket',
    });
  return decodeURIComponent(url.pathname);
}

async function untilAnswered(ssh: ChildProcess, host: string, remote: string): Promise<void> {
  const failure = new Promise<never>((_, fail) => ssh.once('error', fail));
  const errors = ssh.stderr ? text(ssh.stderr) : Promise.resolve('');
  let refusals = 0;
  const answered = waitUntil(
    'the engine behind ssh',
    async () => {
      if (ssh.exitCode !== null || ssh.signalCode !== null)
        return { giveUp: lastLine(await errors) ?? `ssh ended with exit code ${ssh.exitCode}` };
      const reason = await unreachableReason(connect(host));
      if (reason === undefined) return { done: true };
      // The local socket exists as soon as ssh has logged in.
      if (!reason.includes('ENOENT') && ++refusals > MOST_REFUSALS)
        return { giveUp: `nothing answers at ${remote} on that machine: ${reason}` };
      return { notYet: reason };
    },
    { limit: seconds(30) },
  );
  try {
    await Promise.race([answered, failure]);
  } catch (error) {
    ssh.kill('SIGKILL');
    throw error;
  }
}

async function close(ssh: ChildProcess, folder: PrivateFolder): Promise<void> {
  const ended = new Promise((done) => ssh.once('close', done));
  const hasEnded = ssh.exitCode !== null || ssh.signalCode !== null;
  ssh.kill('SIGTERM');
  if (!hasEnded) await ended;
  await folder[Symbol.asyncDispose]();
}
