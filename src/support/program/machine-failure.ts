// What programs, servers and engines print when the machine under them fails. It says nothing about the data that they were given.

/** The last is what tar says in the middle of a block. */
const FULL_DISK = /no space left(?: on device)?|disk quota exceeded|\bENOSPC\b|wrote only \d+ of \d+ bytes/i;

/** Returns the words in which the text says that a disk is full. */
export const fullDiskIn = (text: string): string | undefined => FULL_DISK.exec(text)?.[0];

/** No memory, or no room for the tables of a server. */
const EXHAUSTED = /disk full|cannot allocate memory|out of memory|\bENOMEM\b|too many open files/i;

/** The runtime of an engine. Other errors of it are about the container: a program or a mount that is missing. */
const RUNTIME = /OCI runtime|\brunc\b|\bcrun\b|shim task|containerd/;
const CANNOT_START =
  /cgroup|read init-p|fork\/exec|ttrpc|oom_score_adj|seccomp|apparmor|newuidmap|mounting "(?:proc|sysfs|tmpfs|devpts|mqueue)"|resource temporarily unavailable/i;

/** Nothing was asked, or no answer came. */
const UNREACHABLE =
  /connection (?:refused|reset|timed out|was lost)|is the server running|is starting up|timeout expired|no route to host|could not resolve|could not translate host name|name resolution|broken pipe/i;

/** Whether the text says that a machine has no room or memory, or can't start containers. */
export const isOfMachine = (text: string): boolean =>
  FULL_DISK.test(text) || EXHAUSTED.test(text) || (RUNTIME.test(text) && CANNOT_START.test(text));

/** Of a shell: the program can't be run, or is missing. */
const NOT_RUN = [126, 127];
/** Of a program that was ended from outside: with Ctrl-C, by the kernel when memory ran out, by its engine. */
const ENDED = [130, 137, 143];

/** What follows the reason, such as a hint, may have more lines. */
const REASON_LENGTH = 500;

/** Whether a program that failed has refused what it was given: it ran to its end, and met nothing else that is broken. */
export function hasRefused(exitCode: number, output: string): boolean {
  // tar goes on, and ends with the files whose folders it could not make. Only its own words count: others may be those of a row.
  if (/: No space left on device$/m.test(output)) return false;
  const reason = output.trim().slice(-REASON_LENGTH);
  return ![...NOT_RUN, ...ENDED].includes(exitCode) && !isOfMachine(reason) && !UNREACHABLE.test(reason);
}
