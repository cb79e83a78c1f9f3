// Opens the engine for drills, with the images that they need.
import type { Engine } from './engine/engine.ts';
import { sweepPrivateFolders } from '../support/private-folder.ts';
import { placesHere } from '../support/space/places.ts';
import { SpaceGuard } from '../support/space/space-guard.ts';
import { openEmbedded } from './embedded.ts';
import type { EngineInfo } from './engine/api.ts';
import { connect } from './engine/connect.ts';
import { openEndpoint, requireAnswer } from './engine/endpoint.ts';
import { explainRefusal } from './engine/errors.ts';
import { dataRootHere } from './guard/engine-places.ts';
import { findUnavailable } from './image/ask.ts';
import { unavailableError } from './image/availability.ts';
import { nodeRecipe } from './image/engine-versions.ts';
import { imageReference, isNamed, isRecipe, toolsRecipe } from './image/images.ts';
import { pullUntested } from './image/untested-versions.ts';
import type { Lab, LabOptions, StoppableOptions } from './lab.ts';
import { factsOf, findImages } from './named/find.ts';
import { engineSource } from './named/sources.ts';
import { prepare } from './prepare.ts';
import { withProgress } from './progress.mjs';
import { requireFit } from './settings.ts';
import { sweep } from './sweep.ts';
import { untilStopped } from './stopping.ts';
import { chooseEngine, type ChosenEngine } from './choose-engine.ts';
import { probeKernel } from './kernel.ts';

/** Chooses an engine without asking anybody, and opens it. @throws DrillError as `chooseEngine` and `openLabs` */
export const openLab = async ({
  engine,
  ...options
}: LabOptions & { readonly engine?: string | undefined }): Promise<Lab> =>
  openChosen(await chooseEngine(engine), options);

/** Opens a lab on each engine. Closes all if one fails. @throws DrillError `no-engine`, `no-image`, `disk-full`; the reason of `signal` */
export async function openLabs(
  engines: readonly ChosenEngine[],
  { progress = () => {}, ...options }: LabOptions,
): Promise<AsyncDisposable & { readonly labs: readonly Lab[] }> {
  const prefixOf = (engine: ChosenEngine): string =>
    engines.length > 1 ? `${engine.kind === 'engine' ? engine.address : engine.kind}: ` : '';
  await using opened = new AsyncDisposableStack();
  const opening = engines.map(async (engine) =>
    opened.use(
      await openChosen(engine, { ...options, progress: (doing) => progress(prefixOf(engine) + doing) }),
    ),
  );
  // Labs that are still opening when one fails must be closed, too.
  await Promise.allSettled(opening);
  const labs = await Promise.all(opening);
  const held = opened.move();
  return { labs, [Symbol.asyncDispose]: () => held.disposeAsync() };
}

function openChosen(
  chosen: ChosenEngine,
  { progress = () => {}, signal = new AbortController().signal, ...rest }: LabOptions,
): Promise<Lab> {
  const full = new AbortController();
  const options = { ...rest, signal: AbortSignal.any([signal, full.signal]) };
  return withProgress(progress, async () => {
    await sweepPrivateFolders();
    // Images take gigabytes.
    using space = new SpaceGuard((error) => full.abort(error));
    await space.watch(await placesHere({ isEmbedded: chosen.kind === 'embedded' }));
    await using opened = new AsyncDisposableStack();
    const lab = opened.use(
      chosen.kind === 'embedded'
        ? await openEmbedded(options, chosen.insteadOf)
        : await openEngine(chosen.address, options, space).catch((error: unknown) => {
            throw explainRefusal(error, chosen.address);
          }),
    );
    const kernel = await probeKernel(connect(lab.host), imageReference(lab, toolsRecipe.role));
    options.signal.throwIfAborted();
    opened.move();
    return { ...lab, kernel };
  });
}

async function openEngine(address: string, options: StoppableOptions, space: SpaceGuard): Promise<Lab> {
  await using opened = new AsyncDisposableStack();
  const { host } = opened.use(await openEndpoint(address));
  await requireAnswer(address, host);
  const engine = connect(host);
  const info = await engine.info();
  requireFit(address, info);
  await sweep(engine, { all: false });
  const here = dataRootHere(info);
  await space.watch(here);
  const prepared = await untilStopped(options.signal, () => provideImages(engine, info, options));
  const held = opened.move();
  return {
    host,
    address,
    kind: 'engine',
    description: `Docker ${info.ServerVersion} on ${info.OperatingSystem}; each drill on its own internal network, without a route out`,
    dataRoot: here.length > 0 ? info.DockerRootDir : undefined,
    ...prepared,
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

async function provideImages(
  engine: Engine,
  info: EngineInfo,
  { images, engineVersions = [], onMissing }: LabOptions,
): Promise<Pick<Lab, 'template' | 'images' | 'missingImages' | 'missingEngines'>> {
  const source = engineSource(engine, info);
  const workloads = images.filter(isRecipe);
  const lacking = findUnavailable(engine, info, [nodeRecipe, toolsRecipe, ...workloads]);
  lacking.catch(() => undefined); // awaited below, when the answers about named images are there
  // Everything that is missing is named at once, and nothing is pulled for a run that can't start.
  const named = await findImages(images.filter(isNamed), source, async (missing) => {
    const unavailable = await lacking;
    if (unavailable.length > 0) throw unavailableError(unavailable, missing);
    onMissing?.(missing);
  });
  const prepared = await prepare(engine, { workloads, named: named.loads, engineVersions });
  const untested = await pullUntested(engineVersions, source);
  return {
    template: prepared.template,
    ...factsOf({ images: [...prepared.images, ...untested.images] }, named),
    missingEngines: [...prepared.missingEngines, ...untested.missing],
  };
}
