// Loads images into an engine with its own CLI, side by side, and says how far that is.
import { pipeline, type Readable, Transform } from 'node:stream';
import { DrillError } from '../../support/errors.ts';
import type { ImageFact } from '../lab.ts';
import { progress } from '../progress.mjs';
import type { ImageLoad } from './find.ts';

/** Runs a program beside the engine, and returns its standard output. @throws DrillError `command-failed` */
export type LoadRunner = (argv: readonly string[], input?: Readable) => Promise<string>;

type Load = ImageLoad<Pick<ImageFact, 'reference'>>;

const BETWEEN_LINES_MS = 10_000;

/** @throws DrillError `image-load`, `image-save` */
export async function loadAll(loads: readonly Load[], run: LoadRunner): Promise<void> {
  const state = { done: 0, bytes: 0 };
  const say = (): void =>
    progress(
      `unpacking the images: ${state.done} of ${loads.length} done, ${Math.round(state.bytes / 1e6)} MB read`,
    );
  const timer = setInterval(say, BETWEEN_LINES_MS);
  const count = (bytes: number): void => void (state.bytes += bytes);
  await Promise.all(loads.map((load) => loadOne(load, run, count).then(() => state.done++))).finally(() =>
    clearInterval(timer),
  );
}

async function loadOne(
  { images, argv, open }: Load,
  run: LoadRunner,
  count: (bytes: number) => void,
): Promise<void> {
  const counting = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      count(chunk.length);
      done(null, chunk);
    },
  });
  const names = images.map(({ reference }) => reference);
  const input = pipeline(await open(), counting, () => undefined);
  await run(argv, input).catch((error: unknown) => {
    if (input.errored instanceof DrillError) throw input.errored;
    if (!(error instanceof DrillError) || error.code !== 'command-failed') throw error;
    throw new DrillError(`${names.join(', ')} could not be loaded into a node`, {
      code: 'image-load',
      command: argv.join(' '),
      output: error.output,
    });
  });
}
