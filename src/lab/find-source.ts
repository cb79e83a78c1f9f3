// Where `validate` asks for images: the engine that a run would use.
import { type ChosenEngine, previewEngine, type RefusedEngine } from './choose-engine.ts';
import { connect } from './engine/connect.ts';
import { openEndpoint } from './engine/endpoint.ts';
import type { ImageSource } from './named/find.ts';
import { engineSource } from './named/sources.ts';

type Choice = ChosenEngine | RefusedEngine | undefined;

/** Returns undefined if a run would find no engine. */
export const previewChoice = (): Promise<Choice> => previewEngine().catch(() => undefined);

/**
 * Returns the engine that has or pulls the images of a run; undefined without one: the embedded lab gets them itself, or the run says why not.
 * It may be in use, so it is only for questions.
 */
export async function findSource(
  choice: Choice,
): Promise<(AsyncDisposable & { source: ImageSource }) | undefined> {
  const address = choice?.kind === 'embedded' ? choice.insteadOf?.address : choice?.address;
  if (address === undefined) return undefined;
  await using opening = new AsyncDisposableStack();
  const endpoint = opening.use(await openEndpoint(address));
  const engine = connect(endpoint.host);
  const source = engineSource(engine, await engine.info());
  const opened = opening.move();
  return { source, [Symbol.asyncDispose]: () => opened.disposeAsync() };
}
