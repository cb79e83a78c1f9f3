// Opens the engine for drills, with the images that they need.
import { AsyncDisposableStack } from '../support/backports/backports.ts';
import type { Engine } from './engine/engine.ts';
import { DrillError } from '../support/errors.ts';
import { sweepPrivateFolders } from '../support/private-folder.ts';
import { openEmbedded } from './embedded.ts';
import { connect, unreachableReason } from './engine/connect.ts';
import { openEndpoint } from './engine/endpoint.ts';
import { howToReach } from './engine/reach.ts';
import { findUnavailable } from './image/ask.ts';
import { unavailableError } from './image/availability.ts';
import { nodeRecipe } from './image/engine-versions.ts';
import { imageReference, isNamed, isRecipe, toolsRecipe } from './image/images.ts';
import { pullUntested } from './image/untested-versions.ts';
import type { Lab, LabOptions } from './lab.ts';
import { factsOf, findImages } from './named/find.ts';
import { engineSource } from './named/sources.ts';
import { prepare } from './prepare.ts';
import { withProgress } from './progress.mjs';
import { requireFit } from './settings.ts';
import { sweep } from './sweep.ts';
import { chooseEngine } from './choose-engine.ts';
import { probeKernel } from './kernel.ts';

/** @throws DrillError as `chooseEngine`; `engine-in-swarm`; `no-image` */
export const openLab = ({ progress = () => {}, ...options }: LabOptions): Promise<Lab> =>
  withProgress(progress, () => findLab(options));

async function findLab(options: LabOptions): Promise<Lab> {
  await sweepPrivateFolders();
  const chosen = await chooseEngine(options);
  await using opened = new AsyncDisposableStack();
  const lab = opened.use(
    chosen.kind === 'embedded'
      ? await openEmbedded(options)
      : await openEngine(chosen.address, options, { isFound: chosen.kind === 'found' }),
  );
  const kernel = await probeKernel(connect(lab.host), imageReference(lab, toolsRecipe.role));
  opened.move();
  return { ...lab, kernel };
}

/** Opens a lab on each engine, or on one that is found if none is named. Closes all if one fails. @throws as `openLab` */
export async function openLabs(
  engines: readonly string[],
  { progress = () => {}, ...options }: Omit<LabOptions, 'engine'>,
): Promise<AsyncDisposable & { readonly labs: readonly Lab[] }> {
  const several = engines.length > 1;
  const named = engines.length > 0 ? [...new Set(engines)] : [undefined];
  await using opened = new AsyncDisposableStack();
  const opening = named.map(async (engine) =>
    opened.use(
      await openLab({
        ...options,
        engine,
        progress: (doing) => progress(several ? `${engine}: ${doing}` : doing),
      }),
    ),
  );
  // Labs that are still opening when one fails must be closed, too.
  await Promise.allSettled(opening);
  const labs = await Promise.all(opening);
  const held = opened.move();
  return { labs, [Symbol.asyncDispose]: () => held.disposeAsync() };
}

/** @param options.isFound nobody named the engine */
async function openEngine(
  address: string,
  { images, engineVersions = [], onMissing }: LabOptions,
  { isFound = false } = {},
): Promise<Lab> {
  await using opened = new AsyncDisposableStack();
  const { host } = opened.use(await openEndpoint(address));
  await requireAnswer(address, host);
  const engine = connect(host);
  if (isFound && (await isInSwarm(engine)))
    throw new DrillError(
      `the auto-detected Docker engine (${address}) is part of a swarm, and may be a production engine`,
      {
        code: 'engine-in-swarm',
        hint: 'Drills start privileged containers, so they do not use this engine unless you select it. If it is safe to run drills there, select the engine with --engine or DOCKER_HOST.',
      },
    );
  const info = await engine.info();
  requireFit(address, info);
  await sweep(engine, { all: false });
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
  const prepared = await prepare(engine, {
    workloads,
    named: named.loads,
    engineVersions,
  });
  const untested = await pullUntested(engineVersions, source);
  const { ServerVersion, OperatingSystem } = info;
  const held = opened.move();
  return {
    host,
    address,
    kind: 'engine',
    description: `Docker ${ServerVersion} on ${OperatingSystem}; each drill on its own internal network, without a route out`,
    template: prepared.template,
    ...factsOf({ images: [...prepared.images, ...untested.images] }, named),
    missingEngines: [...prepared.missingEngines, ...untested.missing],
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

/** Also true if the swarm is locked or fails to start. */
export const isInSwarm = async (engine: Engine): Promise<boolean> =>
  (await engine.info()).Swarm.LocalNodeState !== 'inactive';

/** @throws DrillError `no-engine` */
export async function requireAnswer(address: string, host: string): Promise<void> {
  const reason = await unreachableReason(connect(host));
  if (reason === undefined) return;
  throw new DrillError(`the engine at ${address} does not answer: ${reason}`, {
    code: 'no-engine',
    hint:
      howToReach(reason) ??
      'Start the engine, or correct its address in --engine, DOCKER_HOST or DOCKER_CONTEXT. To let swarm-drill find an engine itself, set none of them.',
  });
}
