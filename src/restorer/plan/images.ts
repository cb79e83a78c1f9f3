// Where a real engine gets the image of each service: it has it, an archive has, its registry has, or Compose builds it. Never a stand-in.
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { askFor, howToGet } from '../../lab/image/availability.ts';
import { platformOf } from '../../lab/image/platform.ts';
import type { ArchivedImage } from '../../lab/named/archive-index.ts';
import { listArchive } from '../../lab/named/archive.ts';
import { findInArchive } from '../../lab/named/find.ts';
import { type ImageName, parseImageName } from '../../lab/named/name.ts';
import { referenceOf } from '../../lab/named/sources.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import type { DrillError } from '../../support/errors.ts';
import type { Machine } from '../machine/machine.ts';
import type { RestoreRequest } from './request.ts';
import { note, ok, type Row, stop } from './row.ts';

type Way =
  | { readonly from: 'engine' | 'registry' | 'build' | 'nowhere' }
  | { readonly from: 'archive'; readonly path: string; readonly image: ArchivedImage };

export type PlannedImage = Way & {
  readonly name: ImageName;
  readonly service: ServiceFacts;
  readonly row: Row;
  /** Whether only services that wait need it. The restore goes on without such an image. */
  readonly isOptional: boolean;
};

/** @param waiting the services that the owner starts after the restore */
export const planImages = (
  request: RestoreRequest,
  machine: Machine,
  started: readonly ServiceFacts[],
  waiting: readonly ServiceFacts[],
): Promise<PlannedImage[]> =>
  Promise.all(
    listImages([...started, ...waiting]).map(async ({ name, service }) => {
      const isOptional = !started.some(({ image }) => image === service.image);
      const { row, ...way } = await findWay(request, machine, service, name);
      const isMissed = isOptional && row.state === 'stop';
      const shown = isMissed
        ? note(row.subject, `${row.detail}. ${service.name} needs it to start`, row.fix)
        : row;
      return { name, service, isOptional, ...way, row: shown };
    }),
  );

/**
 * Plans the images for an empty engine. It queries no registry: by definition, `images` in a drill file has those that no registry has.
 * @returns `pulled`: the images that the new machine has to get from a registry
 */
export async function forecastImages(
  request: RestoreRequest,
  services: readonly ServiceFacts[],
): Promise<{ rows: Row[]; pulled: string[] }> {
  const rows: Row[] = [];
  const pulled: string[] = [];
  for (const { name, service } of listImages(services)) {
    const { built } = service.inProject ?? {};
    if (built && !built.lacksDockerfile) continue;
    const { archived } = await searchArchives(request, name, platformOf(process.arch));
    if (!archived && built?.mayBePulled === false) rows.push(refuseUnbuildable(name));
    else if (!archived) pulled.push(name.local);
    else if (!canBeLoaded(name)) rows.push(refusePinned(name));
  }
  return { rows, pulled };
}

const listImages = (services: readonly ServiceFacts[]): Pick<PlannedImage, 'name' | 'service'>[] =>
  [...Map.groupBy(services, ({ image }) => image).values()].map((same) => {
    const service = (same.find(({ inProject }) => inProject?.built) ?? same[0]) as ServiceFacts;
    return { name: parseImageName(service.image, service.inProject?.platform), service };
  });

/** An engine knows the digest of an image only if it has pulled it. */
const canBeLoaded = ({ digest }: ImageName): boolean => digest === undefined;

const refusePinned = ({ local }: ImageName): Row =>
  stop(
    `image ${local}`,
    'is pinned by digest, so Docker cannot load it from the image archive that is listed under `images` in the drill file',
    'Remove the digest (@sha256:…) from the image name in the compose file. Or, if the registry has the image with this digest, remove the image from the image archive.',
  );

const refuseUnbuildable = ({ local }: ImageName): Row =>
  stop(
    `image ${local}`,
    'has to be built, and its build context has no Dockerfile',
    'Add the Dockerfile and the sources to the project. Or save the image to an archive, and list the archive under `images` in the drill file.',
  );

interface ArchiveSearch {
  readonly archived?: { readonly path: string; readonly image: ArchivedImage };
  /** Why each archive that was searched in vain lacks the image. */
  readonly reasons: readonly string[];
}

async function searchArchives(
  { images }: RestoreRequest,
  name: ImageName,
  platform: string,
): Promise<ArchiveSearch> {
  const reasons: string[] = [];
  for (const path of images[0]?.archives ?? []) {
    const list = await listArchive(path).catch((error: DrillError) => error);
    const found = findInArchive(name, path, list, platform);
    if (typeof found !== 'string') return { archived: { path, image: found.image }, reasons };
    reasons.push(found);
  }
  return { reasons };
}

async function findWay(
  request: RestoreRequest,
  { engine, info }: Machine,
  service: ServiceFacts,
  name: ImageName,
): Promise<Way & { row: Row }> {
  const subject = `image ${name.local}`;
  const reference = referenceOf(name);
  if (await ignoreNotFound(engine.images.inspect(reference)))
    return { from: 'engine', row: ok(subject, 'already present in the Docker engine') };
  const { archived, reasons } = await searchArchives(request, name, platformOf(info.Architecture));
  if (archived && canBeLoaded(name))
    return { from: 'archive', ...archived, row: ok(subject, `will be loaded from ${archived.path}`) };
  const { built } = service.inProject ?? {};
  const answer =
    built?.mayBePulled === false ? undefined : await askFor(engine, info, reference, name.platform);
  if (answer?.state === 'in the registry') return { from: 'registry', row: ok(subject, 'will be pulled') };
  if (built && !built.lacksDockerfile)
    return {
      from: 'build',
      row: note(subject, 'will be built, and may differ from the image that ran in production'),
    };
  if (built?.mayBePulled === false) return { from: 'nowhere', row: refuseUnbuildable(name) };
  if (answer?.state !== 'unavailable')
    return {
      from: 'registry',
      row: note(subject, 'will be pulled, but its registry did not confirm that the image exists'),
    };
  if (archived) return { from: 'nowhere', row: refusePinned(name) };
  const load = `Make the registry reachable from the Docker engine, or load the image with \`docker load\`${name.digest === undefined ? '' : ' and remove its digest from the compose file'}.`;
  const fix = answer.failure === 'unreachable' ? load : howToGet(answer.failure, [reference]);
  return { from: 'nowhere', row: stop(subject, [...reasons, answer.reason].join('; '), fix) };
}
