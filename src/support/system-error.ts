// Errors of the operating system, such as a full disk, in words and with what to do instead of a stack trace.
import { DrillError, reasonOf } from './errors.ts';

const HINTS: Readonly<Record<string, string>> = {
  EACCES: 'Give the user who runs swarm-drill access to the path, or use another path.',
  EPERM: 'Give the user who runs swarm-drill access to the path, or use another path.',
  EROFS: 'Use a path on a writable file system.',
  ENOSPC: 'Free some disk space.',
  EDQUOT: 'Free some disk space, or raise the quota of this account.',
  ENOENT:
    'Correct the path. If it names a directory that swarm-drill should write into, create that directory first.',
  EEXIST: 'Use another path, or move the existing file away.',
  ENOTDIR: 'A part of this path is a file, but must be a directory. Correct the path.',
  EISDIR: 'This path is a directory. Specify a file instead.',
  EMFILE: 'Raise the limit of open files (`ulimit -n`).',
};

/** Returns the reason without code, call and path, for a message that names the file itself: `permission denied`. */
export function systemReason(error: unknown): string {
  // Node.js writes `EACCES: permission denied, open '/path'`.
  const text = reasonOf(error);
  if (text.startsWith('EISDIR: ')) return 'is a directory';
  return /^[A-Z]+: ([^,]+)/.exec(text)?.[1] ?? text;
}

/** Returns an error with path, reason and what to do for one of the operating system; any other as it is. */
export function explainSystemError(error: unknown): unknown {
  if (!(error instanceof Error) || error instanceof DrillError) return error;
  const { code, syscall, path } = error as NodeJS.ErrnoException;
  if (code === undefined || syscall === undefined) return error;
  const action = syscall === 'mkdir' ? 'create the directory' : 'access';
  const text = path === undefined ? error.message : `cannot ${action} ${path}: ${systemReason(error)}`;
  const hint = HINTS[code];
  return new DrillError(text, { code: 'system', hint });
}
