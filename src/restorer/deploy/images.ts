// Brings the images of the services to their machines, before anything is stopped there.
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { pullToStay } from '../../lab/image/pull.ts';
import { streamImages } from '../../lab/named/archive.ts';
import { referenceOf } from '../../lab/named/sources.ts';
import { currentSignal, step } from '../../support/trace.ts';
import type { Machine } from '../machine/machine.ts';
import type { PlannedImage } from '../plan/images.ts';
import { type RestoreRequest, stackOf } from '../plan/request.ts';
import type { MachinePlan } from '../plan/plan.ts';

/** @returns the names of the images of waiting services that the machine still lacks */
export async function bringImages(
  request: RestoreRequest,
  { machine, images }: MachinePlan,
): Promise<string[]> {
  await bring(
    request,
    machine,
    images.filter(({ isOptional }) => !isOptional),
  );
  const missing: string[] = [];
  // The image of a backup job must not keep production down.
  for (const one of images.filter(({ isOptional }) => isOptional)) {
    const isThere =
      one.from !== 'nowhere' &&
      (await bring(request, machine, [one]).then(
        () => true,
        () => false,
      ));
    currentSignal().throwIfAborted();
    if (!isThere) missing.push(one.name.local);
  }
  return missing;
}

async function bring(
  request: RestoreRequest,
  machine: Machine,
  images: readonly PlannedImage[],
): Promise<void> {
  const { engine } = machine;
  const get = (wanted: readonly PlannedImage[], work: () => Promise<void>): Promise<void> =>
    step(`get ${wanted.map(({ name }) => name.local).join(', ')} for ${machine.name}`, work);
  const archives = Map.groupBy(
    images.filter((one) => one.from === 'archive'),
    ({ path }) => path,
  );
  await Promise.all([
    // Together: they may share layers.
    ...[...archives].map(([path, same]) =>
      get(same, () =>
        engine.images.load(
          streamImages(
            path,
            same.map(({ image, name }) => ({ image, name: name.local })),
          ),
        ),
      ),
    ),
    ...images
      .filter(({ from }) => from === 'registry')
      .map((one) =>
        get([one], () => pullToStay(engine, referenceOf(one.name), { platform: one.name.platform })),
      ),
  ]);
  // Each may be built on one of the others.
  for (const one of images.filter(({ from }) => from === 'build'))
    await get([one], () =>
      request.files.compose({ request, machine, stack: stackOf(one.service, request) }, [
        'build',
        one.service.name,
      ]),
    );
  await Promise.all(images.map((one) => handOver(machine, one)));
}

async function handOver(machine: Machine, { name }: PlannedImage): Promise<void> {
  const { images } = machine.engine;
  // A drill on this engine may have pulled it, and would remove it some days later.
  await machine.images.leave(referenceOf(name));
  // The tools of a restore call it by its tag, which a pull by digest does not set.
  if (!(await ignoreNotFound(images.inspect(name.local)))) await images.tag(referenceOf(name), name.local);
}
