// The process of a watched drill, started by watch.ts. It keeps the lab, and reruns the drill from the first
// part that an edit affects.
import type { Part } from '../../drill/parts.ts';
import type { Conditions } from '../../drill/conditions.ts';
import { WatchedDrill } from '../../drill/watched.ts';
import { writeDrillReport } from '../../pipeline/report/write.ts';
import { describeError, DrillError } from '../../support/errors.ts';
import { asReachedHere } from '../../support/project.ts';
import { endWithProgram } from '../jobs/lifeline.ts';
import {
  diedOf,
  type DrillEnd,
  type FromWatched,
  type Start,
  type ToDrill,
  forwardRedactedText,
} from '../jobs/messages.ts';
import { createRuntime } from '../jobs/runtime.ts';
import { forecastRestore } from '../restore-forecast.ts';
import { drillOptions } from '../jobs/settings.ts';
import { watchUnhandled, traceOrigins } from '../jobs/unhandled.ts';
import { startTypeCheck } from '../types/type-check.ts';
import { LineView } from '../../terminal/line-view.ts';
import { createPalette } from '../../terminal/palette.ts';
import { ProgressTracker } from '../../terminal/progress-tracker.ts';
import { formatDrill } from '../../terminal/summary.ts';
import { filesOfDrill, loadAnew } from './reload.ts';
import { watchSaves } from './saves.ts';
import { firstChanged, readSources } from './what-changed.ts';

type Event = { readonly type: 'save'; readonly at: number } | { readonly type: 'again' | 'over' | 'stop' };

endWithProgram();
forwardRedactedText();
traceOrigins();
const unhandled = watchUnhandled();
process.once('message', (message) => void serve(message as Start));

async function serve(start: Start): Promise<void> {
  const end: DrillEnd = await watch(start).then(() => ({ kind: 'reported', verdict: 'recovered' }), diedOf);
  process.send?.(end, () => process.exit(0));
}

const say = (message: FromWatched): void => void process.send?.(message);

async function watch({ drill: file, lab, run: settings }: Start): Promise<void> {
  const { name } = file;
  const view = new LineView((line) => console.log(line)).withSteps();
  let tracker = new ProgressTracker(name);
  let { drill, files } = await loadAnew(file, settings);
  let sources = await readSources(drill, files);
  const images = imagesOf(drill.plan);
  const openRuntime = () => createRuntime({ lab, run: settings.id, images: drill.plan.images ?? [] });
  const keys = listenToKeys(() => {
    void openRuntime()
      .shellCommand(name, 'bash')
      .then((command) => say({ kind: 'shell', command }));
  });
  const saves = await watchSaves(filesOfDrill);
  let from: Part | undefined = 'lab';
  await using watched = new WatchedDrill({
    openRuntime,
    run: { ...drillOptions(settings, name), reports: settings.directory, unhandled, forecastRestore },
    // If only the checks are repeated, the verdict is enough output.
    listen: (event) => (from === 'checks' ? undefined : view.onEvent(tracker, event)),
    onLabLost: (reason) => console.log(asReachedHere(`${name}: ${describeError(reason)}`)),
  });

  let savedAt = Date.now();
  let isSaved = false;
  for (;;) {
    const waiting = new AbortController();
    const next: Promise<Event> = Promise.race([
      saves.next(waiting.signal).then((at): Event => ({ type: 'save', at })),
      keys.next(),
    ]);
    next.catch(() => undefined);
    let isWhole = true;
    const checkTypes = () => startTypeCheck([drill], (error) => console.log(error));
    let types = from && from !== 'checks' ? checkTypes() : undefined;
    if (from) {
      tracker = new ProgressTracker(name);
      unhandled.forget();
      const stopping = new AbortController();
      const running = watched.attempt(drill, from, stopping.signal);
      isWhole = await Promise.race([running.then(() => true), next.then(() => false)]);
      if (isWhole) await printVerdict(savedAt);
      else {
        const reason = (await next).type === 'stop' ? 'the drill was stopped' : 'it begins anew';
        stopping.abort(new DrillError(reason, { code: 'stopped' }));
        await running;
      }
    }
    // The type check runs in parallel with a restore. If only the checks are repeated, it runs after them, so
    // that it does not delay them.
    types ??= from && isWhole ? checkTypes() : undefined;
    const event = await next;
    types?.[Symbol.dispose]();
    waiting.abort();
    if (event.type === 'stop') return;
    from = event.type === 'over' ? 'lab' : 'checks';
    isSaved = event.type === 'save';
    if (event.type !== 'save') {
      savedAt = Date.now();
      continue;
    }
    savedAt = event.at;
    try {
      ({ drill, files } = await loadAnew(file, settings));
      if (imagesOf(drill.plan) !== images) return say({ kind: 'reopen' });
      const now = await readSources(drill, files);
      const changed = firstChanged(sources, now);
      sources = now;
      // An interrupted attempt has no verdict yet, so it is finished even if nothing changed.
      from = changed ?? (isWhole ? undefined : 'checks');
      if (!from) console.log(`${name}: saved; no change affects the drill`);
    } catch (error) {
      from = undefined;
      console.log(asReachedHere(describeError(error).replaceAll(/\?save=\d+/g, '')));
    }
  }

  async function printVerdict(since: number): Promise<void> {
    const report = await writeDrillReport(drillOptions(settings, name).dir, null, null);
    const [verdict, ...details] = formatDrill(report, createPalette(process.stdout));
    for (const line of details) console.log(line);
    const taken = `${((Date.now() - since) / 1000).toFixed(1)} s`;
    console.log(`${verdict}; ${isSaved ? `${taken} after you saved` : `this took ${taken}`}`);
  }
}

/** The settings that the lab was opened with. A change to them needs a new lab. */
const imagesOf = ({ images, engineVersion, otherEngineVersions }: Conditions): string =>
  JSON.stringify([images, engineVersion, otherEngineVersions]);

function listenToKeys(onShell: () => void) {
  let pressed = Promise.withResolvers<Event>();
  process.on('message', (message) => {
    const { type } = message as ToDrill;
    if (type === 'shell') onShell();
    if (type !== 'again' && type !== 'over' && type !== 'stop') return;
    const { resolve } = pressed;
    if (type !== 'stop') pressed = Promise.withResolvers<Event>();
    resolve({ type });
  });
  return { next: () => pressed.promise };
}
