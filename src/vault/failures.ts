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
    hint: 'Check whether the repository was moved or removed in the vault. The next backup creates a new repository, without the older recovery points.',
  },
  noRecoveryPoint: {
    code: 'no-recovery-point',
    reason: 'the vault does not have this recovery point',
    hint: 'List the recovery points in the vault, and find out who could have removed the missing one.',
  },
  locked: {
    code: 'repository-locked',
    reason: 'the repository is locked',
    hint: 'Find the process that holds the lock, and wait until it ends. Unlock the repository only if you are sure that the process is dead.',
  },
  wrongPassword: {
    code: 'wrong-password',
    reason: 'the password does not open the repository',
    hint: 'Use the password that the repository was created with.',
  },
  incomplete: {
    code: 'incomplete',
    reason: 'the backup tool did not copy everything',
    hint: 'Fix the error that the backup tool reported, and try again. Do not use the incomplete copy.',
  },
  interrupted: {
    code: 'interrupted',
    reason: 'the command was interrupted',
    hint: 'Try again. Do not use the data that the interrupted command wrote: it is incomplete.',
  },
  damaged: {
    code: 'artifact-damaged',
    reason: 'the data read from the vault differs from the data that was stored',
    hint: "Restore another recovery point, and check the vault's disk. Nothing was restored from the damaged data.",
  },
  full: {
    code: 'vault-full',
    reason: "the vault's disk is full",
    hint: 'Free space in the vault and repeat the backup. Earlier recovery points are unchanged.',
  },
  unavailable: {
    code: 'vault-unavailable',
    reason: 'the vault cannot serve the request now',
    hint: 'Check the vault: an object store returns this error when it is overloaded, and also when its disk is full. Earlier recovery points are unchanged.',
  },
  refused: {
    code: 'vault-refused',
    reason: 'the vault refused access',
    hint: 'Check that the access key and the host key belong to this vault, and that the access key has the permissions that it needs.',
  },
  unreachable: {
    code: 'vault-unreachable',
    reason: 'the connection to the vault failed',
    hint: 'Check that the vault is running and reachable from this node, then try again.',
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
