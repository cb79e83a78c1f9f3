// Classifies the exit codes and the output of backup programs, ssh and the vault.

export interface FailureKind {
  readonly code: string;
  readonly reason: string;
  readonly hint: string;
}

export type FailuresByExitCode = Readonly<Record<number, FailureKind>>;

export interface Program {
  readonly name: string;
  /** By exit code. Any other code is a failure that only the program's output explains. */
  readonly failures: FailuresByExitCode;
  /** With these it may say only that files changed or vanished while it read them. */
  readonly changing?: readonly number[];
}

export const FAILURES = {
  noRepository: {
    code: 'no-repository',
    reason: 'the vault has no repository',
    hint: "Check whether the drill's code moves or deletes the repository after the backup.",
  },
  noRecoveryPoint: {
    code: 'no-recovery-point',
    reason: 'the vault does not have this backup',
    hint: "Check whether the drill's code deletes or prunes backups in the vault before the restore.",
  },
  locked: {
    code: 'repository-locked',
    reason: 'the repository is locked',
    hint: "Another process holds the lock. If the drill's code starts that process, make the code wait until the process exits. Remove the lock only if the process is dead.",
  },
  wrongPassword: {
    code: 'wrong-password',
    reason: 'the password does not open the repository',
    hint: "swarm-drill generates this password itself. Check whether the drill's code changes the password or the key of the repository.",
  },
  incomplete: {
    code: 'incomplete',
    reason: 'the backup tool did not copy everything',
    hint: 'The usual cause is an unreadable file. Look for the cause in the output of the backup tool, under "Why the drill stopped" in the drill\'s report.',
  },
  interrupted: {
    code: 'interrupted',
    reason: 'the command was interrupted',
    hint: "Check whether the drill's code stops the command or its node, and whether this machine ran out of memory. Then run the drill again.",
  },
  damaged: {
    code: 'artifact-damaged',
    reason: 'the data read from the vault differs from the data that was stored',
    hint: "Nothing was restored from the damaged data. Check whether the drill's code changes or deletes files in the vault. If it does not, check this machine's disk for errors.",
  },
  full: {
    code: 'vault-full',
    reason: "the vault's disk is full",
    hint: 'The vault uses the disk of the Docker engine that runs the drill. Free some space on that disk, and run the drill again.',
  },
  unavailable: {
    code: 'vault-unavailable',
    reason: 'the vault cannot serve the request now',
    hint: "The vault's S3 server is overloaded, or its disk is full. Check the free disk space of the Docker engine that runs the drill, and run the drill again.",
  },
  refused: {
    code: 'vault-refused',
    reason: 'the vault refused access',
    hint: "swarm-drill sets up the credentials for the vault itself. Check whether the drill's code changes these credentials, or tries to overwrite or delete a backup.",
  },
  unreachable: {
    code: 'vault-unreachable',
    reason: 'the connection to the vault failed',
    hint: "Check whether the drill's code stops the vault or cuts the network to it. If it does not, run the drill again.",
  },
} as const satisfies Record<string, FailureKind>;

/** Exit codes of a process that a signal ended: interrupt, kill, terminate. */
const SIGNAL_FAILURES: FailuresByExitCode = {
  130: FAILURES.interrupted,
  137: FAILURES.interrupted,
  143: FAILURES.interrupted,
};

/** By output, where the exit code says only that the program failed; the first pattern that matches. */
const FAILURE_PATTERNS: readonly (readonly [RegExp, FailureKind])[] = [
  [/no space left on device|disk quota exceeded/i, FAILURES.full],
  [/reduce your request rate|service unavailable/i, FAILURES.unavailable],
  [
    /the vault refuses|access denied|permission denied \(publickey|host key verification failed/i,
    FAILURES.refused,
  ],
  [
    /not responding|connection (closed|reset|refused|timed out|unexpectedly closed|lost)|broken pipe|no route to host|ssh command exited|closed network connection|i\/o timeout/i,
    FAILURES.unreachable,
  ],
  // restic ends with 1 when it is interrupted, in contrast to its manual.
  [/signal \w+ received|context canceled|no activity for/i, FAILURES.interrupted],
];

const CHANGING =
  /file changed while we backed it up|race condition|no such file or directory|file has vanished|some files vanished/i;

/** restic ends with it when it could not read some files, and names each before. */
const SUMMARY = /^Warning: at least one source file could not be read$/;

/** Whether a program left out nothing but files that changed or vanished while it read them. */
export function hasOnlyChanges({ changing = [] }: Program, exitCode: number, output: string): boolean {
  const lines = output.split('\n').filter((line) => line.trim() !== '' && !SUMMARY.test(line));
  return changing.includes(exitCode) && lines.length > 0 && lines.every((line) => CHANGING.test(line));
}

/** Returns what an exit code means, or else what the output means. */
export const classifyExit = (
  { name, failures: usual }: Program,
  exitCode: number,
  output: string,
  { failures, otherwise }: { readonly failures?: FailuresByExitCode; readonly otherwise?: FailureKind } = {},
): FailureKind =>
  ({ ...SIGNAL_FAILURES, ...usual, ...failures })[exitCode] ??
  FAILURE_PATTERNS.find(([pattern]) => pattern.test(output))?.[1] ??
  otherwise ?? { code: `${name}-failed`, reason: 'the program failed', hint: 'See its output.' };
