// The journal of a drill: one JSON object a line, written synchronously as things happen, so that a crash loses nothing recorded.
import { closeSync, fsyncSync, ftruncateSync, mkdirSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { monotonic, utcNow } from '../support/clock.ts';
import { withoutSecrets } from '../support/redaction/names.ts';
import { redactAssignments, redactPasswords } from '../support/redaction/passwords.ts';
import type { StepOptions, TraceSink } from '../support/trace.ts';
import type { JournalEvent } from './events.ts';
import { rewordEvent } from './reword-event.ts';

/** Each member of the union without `t`, which the journal adds. */
type Untimed<E> = E extends unknown ? Omit<E, 't'> : never;

/** A position in a journal. */
export interface Mark {
  readonly lines: number;
  /** Seconds since the drill began. */
  readonly t: number;
}

export class Journal implements TraceSink, Disposable {
  readonly #path: string;
  readonly #file: number;
  readonly #listen: (event: JournalEvent) => void;
  #began = monotonic();
  #lines = 0;
  #isClosed = false;
  /** How many existing backups the drill has read, as opposed to backups that it made. */
  storedBackupsRead = 0;
  /** Rewrites the texts of each event before it is written. */
  reword: ((text: string) => string) | undefined;

  /**
   * Creates `directory` and the file `journal.jsonl` in it.
   * @param listen gets each event that is written
   */
  constructor(directory: string, listen: (event: JournalEvent) => void = () => {}) {
    mkdirSync(directory, { recursive: true });
    this.#path = join(directory, 'journal.jsonl');
    this.#file = openSync(this.#path, 'ax');
    this.#listen = listen;
  }

  /** Returns the seconds since the drill began. */
  now(): number {
    return monotonic() - this.#began;
  }

  /** Does nothing once the journal is closed: a step that ran in parallel with a failed one may outlive the drill. */
  write(event: Untimed<JournalEvent>): void {
    if (this.#isClosed) return;
    const timed = {
      t: Number(this.now().toFixed(6)),
      ...(this.reword ? rewordEvent(event, this.reword) : event),
    } as JournalEvent;
    writeSync(this.#file, `${JSON.stringify(timed)}\n`);
    this.#lines += 1;
    this.#listen(timed);
  }

  /** Returns what has been written so far. */
  readEvents(): JournalEvent[] {
    const lines = readFileSync(this.#path, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as JournalEvent);
  }

  mark(): Mark {
    return { lines: this.#lines, t: this.now() };
  }

  /**
   * Truncates the journal to the mark, and resets its clock to that time.
   * @param recordPlan rewrites the first line, because the drill's source in it may have changed
   */
  async goBackTo({ lines, t }: Mark, recordPlan: () => Promise<void>): Promise<void> {
    const kept = readFileSync(this.#path, 'utf8').split('\n').slice(1, lines);
    ftruncateSync(this.#file);
    this.#lines = 0;
    this.#began = monotonic();
    await recordPlan();
    writeSync(this.#file, kept.map((line) => `${line}\n`).join(''));
    this.#lines += kept.length;
    this.#began = monotonic() - t;
  }

  stepStarted(
    id: number,
    parent: number | undefined,
    name: string,
    { harness = false, operation, command, target }: StepOptions,
  ): void {
    this.write({
      event: 'step',
      id,
      parent: parent ?? null,
      name,
      harness,
      ...(operation && { operation }),
      // A TypeScript drill writes its own commands, and may put a password into one.
      ...(command && {
        command: command.variables
          ? command
          : { ...command, line: redactAssignments(redactPasswords(withoutSecrets(command.line))) },
      }),
      ...(target !== undefined && { target }),
      at: utcNow(),
    });
  }
  stepEnded(id: number, error: string | undefined): void {
    this.write({ event: 'step-end', id, error: error ?? null });
  }
  waiting(step: number | undefined, because: string): void {
    this.write({ event: 'wait', step: step ?? null, because });
  }
  found(fact: { readonly event: string }): void {
    if (fact.event === 'artifact') this.storedBackupsRead++;
    this.write(fact as Untimed<JournalEvent>);
  }
  waited(step: number | undefined, because: string): void {
    this.write({ event: 'wait-end', step: step ?? null, because });
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    fsyncSync(this.#file);
    closeSync(this.#file);
  }
}
