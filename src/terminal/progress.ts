// Shows what the drills of a run are doing, read from their journals only.
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { JournalEvent } from '../drill/events.ts';
import { parseJournal } from '../formats/journal/reader.ts';
import { JOURNAL_FILE } from '../pipeline/report/write.ts';
import type { LastTimes } from './last-times.ts';
import { LineView } from './line-view.ts';
import { LiveView } from './live-view.ts';
import { createPalette } from './palette.ts';
import { ProgressTracker } from './progress-tracker.ts';
import { audienceOf } from './audience.ts';

const POLL_INTERVAL_MS = 100;

/** A terminal that does not know its width says 0, and every character would get a line. */
const LEAST_COLUMNS = 40;

/** Creates a live block on a terminal that is wide enough, and plain lines elsewhere. */
export const createProgressView = (stream: NodeJS.WriteStream): LineView =>
  stream.isTTY && stream.columns >= LEAST_COLUMNS
    ? new LiveView(stream, createPalette(stream))
    : new LineView((line) => stream.write(`${line}\n`), createPalette(), audienceOf(stream));

interface Followed extends Disposable {
  /** Shows the rest of the drill's journal, and then expects a new one. */
  restart(drill: string): void;
}

/** Follows the journals of `drills` in `directory` until disposed. */
export function followRun(
  directory: string,
  drills: readonly { readonly name: string }[],
  view: LineView,
  lastTimes?: ReadonlyMap<string, LastTimes>,
): Followed {
  view.nameWidth = Math.max(0, ...drills.map(({ name }) => name.length));
  const follow = (name: string) => ({
    readNew: tailJournal(join(directory, name, JOURNAL_FILE)),
    tracker: new ProgressTracker(name, lastTimes?.get(name)),
  });
  let followed = drills.map(({ name }) => follow(name));
  const update = (): void => {
    for (const { readNew, tracker } of followed) for (const event of readNew()) view.onEvent(tracker, event);
    view.onTick(followed.map(({ tracker }) => tracker).filter(({ phase }) => phase));
  };
  const timer = setInterval(update, POLL_INTERVAL_MS);
  return {
    restart(drill) {
      update();
      followed = followed.map((one) => (one.tracker.name === drill ? follow(drill) : one));
    },
    [Symbol.dispose]() {
      clearInterval(timer);
      update();
    },
  };
}

/** Returns what reads the events since its last call. The file need not exist yet, and its last line may be incomplete. */
export function tailJournal(path: string): () => JournalEvent[] {
  let read = 0;
  return () => {
    const unread = (statSync(path, { throwIfNoEntry: false })?.size ?? 0) - read;
    if (unread <= 0) return [];
    const buffer = Buffer.alloc(unread);
    const file = openSync(path, 'r');
    readSync(file, buffer, 0, unread, read);
    closeSync(file);
    const whole = buffer.lastIndexOf('\n') + 1;
    read += whole;
    return parseJournal(buffer.toString('utf8', 0, whole)).events;
  };
}
