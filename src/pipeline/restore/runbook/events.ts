// What trace.sh and programs.py write into the terminal of a runbook, between what its commands print.

export interface TraceEvent {
  /**
   * The trap of bash: `DEBUG` before a command, `ERR` after one whose failure the script does not ask for, `RETURN`, `EXIT`. Outside of bash: a
   * program `BEGAN`, `ENDED`, or `FAILED` where no line asks for its result.
   */
  readonly kind: (typeof KINDS)[number];
  /** In seconds since 1970. */
  readonly at: number;
  readonly process: string;
  /** Set in a subshell. */
  readonly parent: string;
  /** 0 if it is not known. */
  readonly line: number;
  /** `$?`. */
  readonly status: number;
  /** Of the command before, one for each part of its pipe. */
  readonly codes: readonly number[];
  /** Grows with each function and each file that is sourced. */
  readonly depth: number;
  /** Path of the script. */
  readonly source: string;
  /** Its beginning. Never show it as it is. */
  readonly command: string;
  /** What the terminal has shown since the event before: its end. */
  readonly said: string;
}

/** In characters. The reason for an error is in the last lines. */
export const KEPT = 4000;

const KINDS = ['DEBUG', 'ERR', 'RETURN', 'EXIT', 'BEGAN', 'ENDED', 'FAILED'] as const;

/** Reads what a terminal shows piece by piece, since a command may print more than fits into memory. */
export class TraceReader {
  readonly events: TraceEvent[] = [];
  /** What it has shown since the last event. */
  said = '';
  #rest = '';

  read(text: string): void {
    const parts = (this.#rest + text).split('\0');
    this.#rest = parts.pop() ?? '';
    for (const part of parts) {
      const event = parse(part, this.said);
      if (event) this.events.push(event);
      this.said = event ? '' : (this.said + part).slice(-KEPT);
    }
    // It may be the beginning of an event, which is never as long.
    const mayBegin = (kind: string): boolean => `${kind}\t`.startsWith(this.#rest.slice(0, kind.length + 1));
    if (this.#rest.length <= KEPT && KINDS.some(mayBegin)) return;
    this.said = (this.said + this.#rest).slice(-KEPT);
    this.#rest = '';
  }
}

function parse(record: string, said: string): TraceEvent | undefined {
  const [name, at = '', process = '', parent = '', line, status, codes = '', depth, source, ...words] =
    record.split('\t');
  const kind = KINDS.find((one) => one === name);
  if (kind === undefined || source === undefined || !/^[\d.,]+$/.test(at)) return undefined;
  return {
    kind,
    process,
    parent,
    source,
    said,
    line: Number(line),
    status: Number(status),
    depth: Number(depth),
    at: Number(at.replace(',', '.')),
    codes: codes.split(' ').map(Number),
    command: words.join(' '),
  };
}
