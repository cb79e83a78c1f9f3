// The output of a backup job: a fact of the report if it exits with code 0, and a finding if it fails.
import type { ContainerProcess } from '../../../lab/engine/start-process.ts';
import type { JobOutputFact } from '../../../model/job-output.ts';
import { type DrillError, finding } from '../../../support/errors.ts';
import { redactJobOutput, TRACE } from '../../../support/redaction/job-output.ts';
import { reportFact } from '../../../support/trace.ts';
import { requirePackages } from './lab-limits.ts';

/** In characters. A report shows less, so a secret that is truncated here is not shown. */
const KEPT = 64_000;
const SHOWN = 16_000;
const LONGEST_REASON = 300;
const MOST_ERRORS = 5;
/** Such a word in the name of a file, as in `pages/error.html`, is no complaint. */
const COMPLAINT =
  /(?<![\w/.-])(?:error|fatal|failed|denied|refused|cannot|could not|unable to|not found|no such|not a TTY)(?![\w/-]|\.\w)/i;
const LEVEL = /\b(?:(?<warning>warn|warning)|error|fatal)\b/i;
const INITIALISED = /already (?:exists|initialized)|encryption mode .*differs/i;

const shorten = (line: string): string => line.trim().slice(0, LONGEST_REASON);

/** Returns the lines that read like errors, each once and in their order. Warnings count only if there are no others. */
function findErrors(output: string): string[] {
  const lines = output.split(/[\r\n]+/).filter((line) => COMPLAINT.test(line) && !TRACE.test(line));
  const errors = lines.filter((line) => !LEVEL.exec(line)?.groups?.['warning']);
  return [...new Set((errors.length > 0 ? errors : lines).map(shorten))];
}

/**
 * One line is not enough. The last error may be a consequence of the first, and the first may be one that the job expects, as in
 * `restic cat config || restic init`.
 */
function quoteCause(output: string): string {
  const errors = findErrors(output);
  if (errors.length === 0) return shorten(output.split(/[\r\n]+/).at(-1) ?? '');
  return errors.filter((_, index) => index < 2 || index === errors.length - 1).join('; then: ');
}

/** Keeps the end of what the current process of a step has printed, also for a timeout. */
export class JobOutput {
  readonly #title: string;
  #node: string | undefined;
  #printed = '';
  #running: ContainerProcess | undefined;

  /** @param title the subject of the finding: `the backup job in the service "db"` */
  constructor(title: string) {
    this.#title = title;
  }

  /** Reads the process to its end, and returns its exit code. */
  async follow(node: string, running: ContainerProcess): Promise<number> {
    this.set(node, '');
    this.#running = running;
    for await (const text of running.io.setEncoding('utf8') as AsyncIterable<string>) this.add(text);
    return running.exitCode();
  }

  set(node: string | undefined, printed: string): void {
    this.#node = node;
    this.#printed = printed.slice(-KEPT);
  }

  add(printed: string): void {
    this.#printed = (this.#printed + printed).slice(-KEPT);
  }

  /** Records the output for the report. @throws DrillError `backup-job-failed`, a finding */
  requireSuccess(exitCode: number): void {
    if (exitCode !== 0) throw this.failure(exitCode);
    // `pg_dump | gzip` exits with code 0 if only pg_dump fails.
    const output = this.#redacted();
    if (/: (?:command )?not found$/m.test(output)) requirePackages(this.#title, output);
    const fact: JobOutputFact = {
      of: this.#title,
      ...(this.#node !== undefined && { node: this.#node }),
      output: output.length > SHOWN ? `…${output.slice(-SHOWN)}` : output,
      errors: findErrors(output).slice(0, MOST_ERRORS),
    };
    reportFact({ event: 'job-output', ...fact });
  }

  #redacted(): string {
    // The first line of a truncated output may begin in the middle of a secret.
    const whole = this.#printed.length < KEPT ? this.#printed : this.#printed.replace(/^.*[\r\n]/, '');
    return redactJobOutput(`${whole.trimEnd()}\n${this.#running?.stderr() ?? ''}`).trim();
  }

  /** @param end an exit code, or what continues the title */
  failure(end: number | string, hint?: string): DrillError {
    const what = typeof end === 'number' ? `exited with code ${end}` : end;
    const output = this.#redacted();
    const lines = output.split(/[\r\n]+/);
    const reason = quoteCause(output);
    const isInit = lines.some((line) => INITIALISED.test(line) && /repository/i.test(line));
    return finding(`${this.#title} ${what}${reason && `; it printed: ${reason}`}`, {
      code: 'backup-job-failed',
      node: this.#node,
      exitCode: typeof end === 'number' ? end : undefined,
      output,
      isOwnOutput: true,
      hint:
        hint ??
        (isInit
          ? 'By default, the drill creates the repository before the job runs. If your job creates the repository itself, add `creates-repository: true` under `backup` in the drill file.'
          : "Read the job's output in the report, and fix the cause."),
    });
  }
}
