// Where `validate` asks for images: the engine that a run would use.
import { AsyncDisposableStack } from '../support/backports/backports.ts';
import { chooseEngine } from './choose-engine.ts';
import { connect } from './engine/connect.ts';
import { findEngine, openEndpoint } from './engine/endpoint.ts';
import type { LabOptions } from './lab.ts';
import type { ImageSource } from './named/find.ts';
import { engineSource } from './named/sources.ts';

/** Returns where a run would get these images; undefined without an engine: the embedded lab gets them itself, or the run says why not. */
export async function findSource(
  images: LabOptions['images'],
): Promise<(AsyncDisposable & { source: ImageSource }) | undefined> {
  const chosen = await chooseEngine({ images }).catch(() => undefined);
  if (chosen === undefined || chosen.kind === 'embedded') return undefined;
  const { host } = await findEngine(chosen.address).catch(() => ({ host: undefined }));
  if (host === undefined) return undefined;
  await using opening = new AsyncDisposableStack();
  const endpoint = opening.use(await openEndpoint(host));
  const engine = connect(endpoint.host);
  const source = engineSource(engine, await engine.info());
  const opened = opening.move();
  return { source, [Symbol.asyncDispose]: () => opened.disposeAsync() };
}
