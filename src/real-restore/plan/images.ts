// Where a real engine gets the image of each service: it has it, an archive has, its registry has, or Compose builds it. Never a stand-in.
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { askFor, howToGet } from '../../lab/image/availability.ts';
import { platformOf } from '../../lab/image/platform.ts';
import type { ArchivedImage } from '../../lab/named/archive-index.ts';
import { listArchive } from '../../lab/named/archive.ts';
import { findInArchive } from '../../lab/named/find.ts';
import { type ImageName, parseImageName } from '../../lab/named/name.ts';
import { referenceOf } from '../../lab/named/sources.ts';
import type { ServiceFacts } from '../../own-backup/compose/facts.ts';
import { groupBy } from '../../support/backports/backports.ts';
import type { DrillError } from '../../support/errors.ts';
import type { Machine } from '../machine/machine.ts';
import type { Job } from './job.ts';
import { note, ok, type Row, stop } from './row.ts';

type Way =
  | { readonly from: 'engine' | 'registry' | 'build' | 'nowhere' }
  | { readonly from: 'archive'; readonly path: string; readonly image: ArchivedImage };

export type PlannedImage = Way & {
  readonly name: ImageName;
  readonly service: ServiceFacts;
  readonly row: Row;
};

export const planImages = (
  job: Job,
  machine: Machine,
  services: readonly ServiceFacts[],
): Promise<PlannedImage[]> =>
  Promise.all(
    [...groupBy(services, ({ image }) => image).values()].map(async (same) => {
      const service = (same.find(({ inProject }) => inProject?.built) ?? same[0]) as ServiceFacts;
      const name = parseImageName(service.image, service.inProject?.platform);
      return { name, service, ...(await findWay(job, machine, service, name)) };
    }),
  );

async function findWay(
  job: Job,
  { engine, info }: Machine,
  service: ServiceFacts,
  name: ImageName,
): Promise<Way & { row: Row }> {
  const subject = `image ${name.local}`;
  const reference = referenceOf(name);
  if (await ignoreNotFound(engine.images.inspect(reference)))
    return { from: 'engine', row: ok(subject, 'the engine has it') };
  const reasons: string[] = [];
  // An engine knows the digest of an image only if it has pulled it.
  for (const path of name.digest === undefined ? (job.images[0]?.archives ?? []) : []) {
    const list = await listArchive(path).catch((error: DrillError) => error);
    const found = findInArchive(name, path, list, platformOf(info.Architecture));
    if (typeof found !== 'string')
      return { from: 'archive', path, image: found.image, row: ok(subject, `will be loaded from ${path}`) };
    reasons.push(found);
  }
  const { built } = service.inProject ?? {};
  const answer =
    built?.mayBePulled === false ? undefined : await askFor(engine, info, reference, name.platform);
  if (answer?.state === 'in the registry') return { from: 'registry', row: ok(subject, 'will be pulled') };
  if (built)
    return { from: 'build', row: note(subject, 'will be built, and may differ from the one that ran') };
  if (answer?.state !== 'unavailable')
    return {
      from: 'registry',
      row: note(subject, 'will be pulled: its registry does not say whether it has it'),
    };
  const load = `Give the engine access to its registry, or load the image with \`docker load\`${name.digest === undefined ? '' : ' and remove its digest from the compose file'}.`;
  const fix = answer.failure === 'unreachable' ? load : howToGet(answer.failure, [reference]);
  return { from: 'nowhere', row: stop(subject, [...reasons, answer.reason].join('; '), fix) };
}
