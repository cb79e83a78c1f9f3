// Streams to and from the vault. They are compressed and encrypted before they leave, and kept only after the vault has confirmed the
// SHA-256 of what it received. What this program reads passes through the gateway; what a container prints goes directly from its node.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { outputOf, type ProcessOutput } from '../../engine/process.ts';
import { sendInput } from '../../engine/start-process.ts';
import { lastLine } from '../../../support/program/command-reason.ts';
import { finding, type DrillError } from '../../../support/errors.ts';
import { currentSignal, withSignal } from '../../../support/trace.ts';
import type { Account } from '../../../model/account.ts';
import { FAILURES, classifyExit, type FailureKind } from '../failures.ts';
import type { ContainerCommand } from '../../../model/method.ts';
import type { AccessMode } from '../backend.ts';
import type { VaultHost } from '../host/host.ts';
import type { KeyRing } from '../keys.ts';
import { sshConfig } from '../ssh-config.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import { seconds } from '../../../support/clock.ts';

export interface StoredFile {
  /** As stored: compressed and encrypted. */
  readonly bytes: number;
  readonly sha256: string;
}

const script = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');
const SEND = script('send.sh');
const RECEIVE = script('receive.sh');

const MODES = ['append', 'read'] as const;
const CONFIG = '/run/keys/config';
const IDENTITY = '/run/keys/identity';
const NODE_IDENTITY = 'run/vault/identity';
/** Opens a connection for each mode that stays. A program that finds none connects by itself. */
const SHARE_CONNECTIONS = `for mode; do setsid ssh -F "$0" -M -N "$mode" </dev/null >/dev/null 2>&1 & done`;
/** How long the removal of an incomplete file may take. */
const DROP_LIMIT = seconds(15);

/** @param account opens the account that containers on nodes send and receive with */
export function streamsTo(host: VaultHost, keys: KeyRing, account: (mode: AccessMode) => Promise<Account>) {
  const runVaultCommand = async (mode: AccessMode, words: readonly string[]): Promise<string> => {
    const asking = await host.runInGateway(['ssh', '-n', '-F', CONFIG, mode, ...words]);
    const { stdout, stderr, exitCode } = await outputOf(asking);
    if (exitCode === 0) return stdout;
    const otherwise =
      String(exitCode) === SSH_FAILED ? FAILURES.unreachable : GONE.test(stderr) ? MISSING : FAILURES.refused;
    throw failed(`vault ${words.join(' ')}`, { stderr, exitCode }, otherwise);
  };
  const keeping = async (name: string, send: () => Promise<StoredFile>): Promise<StoredFile> => {
    try {
      const stored = await send();
      await runVaultCommand('append', ['keep', name]);
      return stored;
    } catch (error) {
      // Also when the drill is stopped: an incomplete file takes space. A vault that can't be reached removes it itself.
      await withSignal(AbortSignal.timeout(scaled(DROP_LIMIT) * 1000), () =>
        runVaultCommand('append', ['drop', name]),
      ).catch(() => undefined);
      throw error;
    }
  };
  return {
    /** Gives the gateway two keys: one that can add to the vault, one that can read it. */
    async prepare(): Promise<void> {
      const config = MODES.map((mode) =>
        sshConfig({
          alias: mode,
          address: 'vault',
          user: 'stream',
          identity: `/run/keys/${mode}`,
          knownHosts: '/run/keys/known_hosts',
          shared: `/run/keys/${mode}.socket`,
        }),
      );
      await host.writeFile(CONFIG, config.join(''));
      await host.writeFile('/run/keys/known_hosts', `${host.hostKey}\n`);
      for (const mode of MODES)
        await host.writeFile(`/run/keys/${mode}`, await host.authorizeKey('stream', `vault-command ${mode}`));
      await outputOf(await host.runInGateway(['sh', '-c', SHARE_CONNECTIONS, CONFIG, ...MODES]));
    },

    /** Gives the gateway the key to decrypt with. @throws DrillError `key-lost` */
    unlock: async (): Promise<void> => host.writeFile(IDENTITY, keys.identity),

    /** Stores `content`. @throws DrillError with blame `finding` unless the vault stored all of it; the error that ends `content` */
    store: (name: string, content: Readable): Promise<StoredFile> =>
      keeping(name, async () => {
        const argv = ['bash', '-c', SEND, 'send', CONFIG, 'append', name, keys.recipient];
        const sending = await host.runInGateway(argv);
        const [stdout] = await Promise.all([text(sending.io), sendInput(sending, content)]);
        return storedOf(name, { stdout, stderr: sending.stderr(), exitCode: await sending.exitCode() });
      }),

    /** Stores what `command` prints, directly from its node. @throws DrillError also `<program>-failed` */
    pipeFrom: (name: string, command: ContainerCommand): Promise<StoredFile> =>
      keeping(name, async () => {
        const { files } = await account('append');
        const words = ['/run/vault/config', 'vault', name, keys.recipient];
        return storedOf(name, await runSidecar(command, [SEND, 'send', ...words], files), command);
      }),

    /** Returns the file as it was stored. A stream that breaks ends with an error, never early. */
    fetch: (name: string): Readable =>
      Readable.from(
        (async function* () {
          const argv = ['bash', '-c', RECEIVE, 'receive', CONFIG, 'read', name, IDENTITY];
          const fetching = await host.runInGateway(argv);
          fetching.io.end();
          for await (const chunk of fetching.io) yield chunk as Buffer;
          const exitCode = await fetching.exitCode();
          if (exitCode !== 0) throw notReceived(name, { stderr: fetching.stderr(), exitCode });
        })(),
        { objectMode: false },
      ),

    /** Sends the file directly to the standard input of `command`. @throws DrillError also `<program>-failed` */
    async pipeTo(name: string, command: ContainerCommand): Promise<void> {
      const { files } = await account('read');
      const words = ['/run/vault/config', 'vault', name, `/${NODE_IDENTITY}`];
      const own = { ...files, [NODE_IDENTITY]: keys.identity };
      const ended = await runSidecar(command, [RECEIVE, 'receive', ...words], own);
      if (ended.exitCode !== 0) throw notReceived(name, ended, command);
    },

    /** Returns size and SHA-256 of each file in the vault, in one connection. @throws DrillError unless the vault has all of them */
    async measure(names: readonly string[]): Promise<StoredFile[]> {
      const lines = (await runVaultCommand('read', ['sum', ...names])).trim().split('\n');
      return names.map((_name, index) => {
        const [bytes = '', sha256 = ''] = lines[index]?.split(' ') ?? [];
        return { bytes: Number(bytes), sha256 };
      });
    },
  };
}

async function runSidecar(
  { node, volumes, argv: program }: ContainerCommand,
  words: readonly string[],
  files: Account['files'],
): Promise<ProcessOutput> {
  const argv = ['bash', '-c', ...words, ...program];
  const env = { LC_ALL: 'C', TZ: 'UTC' };
  return outputOf(await node.startTool({ network: 'host', argv, volumes, files, env }));
}

const GONE = /no such file or directory/i;
const MISSING: FailureKind = { ...FAILURES.damaged, reason: 'the vault does not have this artifact' };
const WRONG_KEY: FailureKind = {
  code: 'wrong-key',
  reason: 'the private key of the vault does not decrypt this backup file',
  hint: "swarm-drill generates this key for each drill. Check whether the drill's code replaces the key after the backup, with `vault.keys.replaceIdentity()`.",
};

type Ended = Pick<ProcessOutput, 'stderr' | 'exitCode'>;

/** Returns a finding with what the exit code or the output means. */
function failed(what: string, { stderr, exitCode }: Ended, otherwise: FailureKind): DrillError {
  const { code, reason, hint } = classifyExit({ name: 'vault', failures: {} }, exitCode, stderr, {
    otherwise,
  });
  // A program that uses a shared connection prints nothing when that breaks.
  const output = stderr.trim() || (code === FAILURES.unreachable.code ? 'ssh: the connection ended' : '');
  return finding(`${what}: ${reason}`, { code, hint, output });
}

/** The exit code of ssh when ssh itself failed, not the command that it ran. */
const SSH_FAILED = '255';

/** Printed by send.sh and receive.sh: which part of the pipe failed, and with which exit code. */
const FAILED = /^failed (vault|program|packing|unpacking) (\d+)$/m;

/** Returns the name of a command's program: of a script that a shell runs, the one that it was given, as in `sh -c SCRIPT NAME`. */
export const programOf = ({ argv }: Pick<ContainerCommand, 'argv'>): string =>
  (argv[0] === 'sh' ? argv[3] : argv[0]) ?? '';

function programFailed(command: ContainerCommand, exitCode: string, output: string) {
  const program = programOf(command);
  return finding(`${program}: exit code ${exitCode}`, {
    code: `${program}-failed`,
    node: command.node.name,
    output,
  });
}

function storedOf(name: string, ended: ProcessOutput, command?: ContainerCommand): StoredFile {
  currentSignal().throwIfAborted();
  const [, bytes, sha256] = /^(\d+) ([0-9a-f]{64})$/m.exec(ended.stdout) ?? [];
  if (bytes !== undefined && sha256 !== undefined) return { bytes: Number(bytes), sha256 };
  const [, part, exitCode = ''] = FAILED.exec(ended.stdout) ?? [];
  if (command && part === 'program') throw programFailed(command, exitCode, ended.stderr);
  const otherwise = exitCode === SSH_FAILED ? FAILURES.unreachable : FAILURES.refused;
  throw failed(`send ${name} to the vault`, ended, otherwise);
}

function notReceived(
  name: string,
  { stderr: said, exitCode: ended }: Ended,
  command?: ContainerCommand,
): DrillError {
  currentSignal().throwIfAborted();
  const [, part = 'receiving', exitCode = String(ended)] = FAILED.exec(said) ?? [];
  const stderr = said.replace(FAILED, '');
  if (command && part === 'program') return programFailed(command, exitCode, stderr);
  const otherwise =
    part === 'vault' && exitCode === SSH_FAILED
      ? FAILURES.unreachable
      : classifyOutput(stderr, `${part} exited with ${exitCode}`);
  return failed(`receive ${name} from the vault`, { stderr, exitCode: ended }, otherwise);
}

/** @param exit which part ended with which code, for when it printed nothing */
function classifyOutput(output: string, exit: string): FailureKind {
  if (/no identity matched/.test(output)) return WRONG_KEY;
  if (GONE.test(output)) return MISSING;
  const reason = `the artifact is truncated, or was changed after encryption (${lastLine(output) ?? exit})`;
  return { ...FAILURES.damaged, reason };
}
