// Brings the images of the services to their machines, before anything is stopped there.
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { pullToStay } from '../../lab/image/pull.ts';
import { streamImages } from '../../lab/named/archive.ts';
import { referenceOf } from '../../lab/named/sources.ts';
import { step } from '../../support/trace.ts';
import type { Machine } from '../machine/machine.ts';
import type { PlannedImage } from '../plan/images.ts';
import { type Job, stackOf } from '../plan/job.ts';
import { compose } from './users-docker.ts';
import type { MachinePlan } from '../plan/plan.ts';

export async function bringImages(job: Job, { machine, images }: MachinePlan): Promise<void> {
  const built = images.filter(({ from }) => from === 'build');
  await Promise.all(images.filter((one) => !built.includes(one)).map((one) => bringImage(job, machine, one)));
  // Each may be built on one of the others.
  for (const one of built) await bringImage(job, machine, one);
}

async function bringImage(job: Job, machine: Machine, planned: PlannedImage): Promise<void> {
  const { images } = machine.engine;
  const { name } = planned;
  if (planned.from !== 'engine')
    await step(`get ${name.local} for ${machine.name}`, () => getImage(job, machine, planned));
  // A drill on this engine may have pulled it, and would remove it some days later.
  await machine.images.leave(referenceOf(name));
  // The tools of a restore call it by its tag, which a pull by digest does not set.
  if (!(await ignoreNotFound(images.inspect(name.local)))) await images.tag(referenceOf(name), name.local);
}

function getImage(job: Job, machine: Machine, planned: PlannedImage): Promise<void> {
  const { name, service } = planned;
  if (planned.from === 'archive')
    return machine.engine.images.load(
      streamImages(planned.path, [{ image: planned.image, name: name.local }]),
    );
  if (planned.from === 'build')
    return compose({ job, machine, stack: stackOf(service, job) }, ['build', service.name]);
  return pullToStay(machine.engine, referenceOf(name), { platform: name.platform });
}
