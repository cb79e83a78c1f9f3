// Notices a runbook that hangs: no command has ended, no service has changed, and nothing on the node moves data.
import { monotonic, type Seconds, seconds } from '../../../support/clock.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { TraceEvent } from './events.ts';

/** In bytes between two looks. An engine that only waits moves less. */
const MOVES_DATA = 5_000_000;
/** In looks. What a service reads at its start is no progress, or one that keeps crashing would hide that nothing happens. */
const OLD_ENOUGH = 12;

export interface Limits {
  /** In which nothing happens, and no data moves. */
  readonly patience: Seconds;
  /** RTO: after it, data that moves is no excuse. */
  readonly limit: Seconds | undefined;
}

/** A command may end after the limit: the drill then says by how much it was missed. */
const AFTER_THE_LIMIT = seconds(60);

export class Progress {
  readonly #node: Node;
  readonly #lines: readonly string[];
  readonly #began = monotonic();
  /** When something happened or moved data. */
  #at = monotonic();
  /** When a command ended or a service changed. */
  #endedAt = monotonic();
  readonly #known = new Set<string>();
  #polls = false;
  #services = '';
  #moved: ReadonlyMap<string, Moved> = new Map();

  constructor(node: Node, lines: readonly string[]) {
    this.#node = node;
    this.#lines = lines;
  }

  hangs({ patience, limit }: Limits): boolean {
    const now = monotonic();
    const isOver = limit !== undefined && now - this.#began >= limit;
    return (
      now - this.#at >= patience ||
      (isOver && now - this.#endedAt >= Math.min(patience, scaled(AFTER_THE_LIMIT)))
    );
  }

  /** A loop with a `sleep` waits for something: its commands end, and nothing has changed. */
  see({ source, line }: TraceEvent): void {
    const position = `${source}:${line}`;
    if (!this.#known.has(position)) this.#polls = false;
    else if (/\bsleep\b/.test(this.#lines[line - 1] ?? '')) this.#polls = true;
    this.#known.add(position);
    if (!this.#polls) this.#endedAt = this.#at = monotonic();
  }

  async look(limit: Seconds): Promise<void> {
    const engine = this.#node.engine.withLimit(limit);
    const services = JSON.stringify((await engine.services.list()).map(({ Version }) => Version.Index));
    const moved = readMoved(
      await this.#node.exec(['sh', '-c', 'grep -H char /proc/[0-9]*/io 2>/dev/null || true']),
    );
    let more = 0;
    for (const [key, one] of moved) {
      const before = this.#moved.get(key);
      if (!before) continue;
      one.looks = before.looks + 1;
      if (one.looks >= OLD_ENOUGH) more += one.bytes - before.bytes;
    }
    if (services !== this.#services) this.#endedAt = this.#at = monotonic();
    if (more > MOVES_DATA) this.#at = monotonic();
    this.#services = services;
    this.#moved = moved;
  }
}

interface Moved {
  readonly bytes: number;
  /** How often the process was seen before. */
  looks: number;
}

/** By process, and whether it has read or written. */
const readMoved = (text: string): Map<string, Moved> =>
  new Map(
    text.split('\n').flatMap((line) => {
      const [, key, bytes] = /^(.+char): (\d+)$/.exec(line) ?? [];
      return key === undefined ? [] : [[key, { bytes: Number(bytes), looks: 0 }] as const];
    }),
  );
