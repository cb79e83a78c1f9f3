// Progress on a terminal: the same lines as elsewhere, and below them a block with what runs now, which is redrawn.
import { createRequire } from 'node:module';
import type * as Library from 'log-update';
import { phaseLabel } from '../pipeline/report/view/format.ts';
import { formatSeconds } from '../support/clock.ts';
import { LineView } from './line-view.ts';
import type { Palette } from './palette.ts';
import type { ProgressTracker } from './progress-tracker.ts';
import { withoutDigests } from './redacted.ts';
import { cutAtWord, widthOf, wrapWords } from './wrap-words.ts';
import { audienceOf } from './audience.ts';

const TIME_COLUMN = 64;
/** Of `59 min 59.9 s`, and a space. */
const TIME_WIDTH = 14;
/** Where a terminal does not know its height. */
const USUAL_ROWS = 24;

export class LiveView extends LineView {
  readonly #stream: NodeJS.WriteStream;
  readonly #block: ReturnType<typeof Library.createLogUpdate>;

  constructor(stream: NodeJS.WriteStream, colours: Palette) {
    // A run without a terminal need not load it.
    const { createLogUpdate } = createRequire(import.meta.url)('log-update') as typeof Library;
    const block = createLogUpdate(stream);
    super(
      (text) => {
        // Not with persist(), which breaks words: a path could not be copied then.
        block.clear();
        stream.write(`${wrapWords(text, stream.columns)}\n`);
      },
      colours,
      audienceOf(stream),
    );
    this.#stream = stream;
    this.#block = block;
  }

  override onTick(running: readonly ProgressTracker[]): void {
    const lines = describeRunning(
      running,
      this.#stream.rows || USUAL_ROWS,
      this.colours,
      this.#stream.columns,
    );
    if (lines.length > 0) this.#block(lines.join('\n'));
    else this.#block.clear();
  }

  override close(): void {
    this.#block.clear();
    this.#block.done();
  }
}

/** Returns a line for each drill, with as many of the steps that run in it as the rows of the terminal leave room for. */
export function describeRunning(
  running: readonly ProgressTracker[],
  rows: number,
  { bold, cyan, dim }: Palette,
  columns = Infinity,
): string[] {
  const timeColumn = Math.min(TIME_COLUMN, columns - TIME_WIDTH);
  // A block that is higher than the terminal can't be redrawn.
  const each = Math.max(0, Math.floor((rows - 2) / running.length) - 1);
  return running.flatMap((drill) => {
    const { name, phase } = drill;
    if (!phase) return [];
    const row = (whole: string, start: number): string => {
      const text = cutAtWord(withoutDigests(whole), columns - TIME_WIDTH - 1);
      return `${text}${' '.repeat(Math.max(1, timeColumn - widthOf(text)))}${formatSeconds(drill.now() - start)}`;
    };
    const progress = drill.describeProgress();
    const steps = drill.runningSteps();
    const lines = [
      ...steps
        .filter(({ parent }) => parent === null)
        .map((one) => row(`    ${cyan('>')} ${one.name}`, one.start)),
      ...steps.flatMap(({ parent, name: part, start, wait }) => {
        if (wait) return dim(row(`      waiting for ${wait.because}`, wait.since));
        return parent === null ? [] : dim(row(`      ${part}`, start));
      }),
    ];
    return [
      row(`  ${bold(name)}: ${phaseLabel(phase.name)}${progress && `; ${progress}`}`, phase.start),
      ...lines.slice(0, each),
    ];
  });
}
