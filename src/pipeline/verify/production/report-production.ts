// Records in the journal which manifests the drill uses, and whether the lab ran other images than production.
import { fullName, parseImageName } from '../../../lab/named/name.ts';
import type { Manifest } from './manifest/format.ts';
import type { ProductionFact } from '../../../model/production.ts';
import { reportFact } from '../../../support/trace.ts';
import { listOfService, serviceOf } from '../../../lab/swarm/service/containers.ts';
import type { Session } from '../../deploy/session.ts';
import type { FoundManifests } from '../../locate/find-manifests.ts';
import { findUnrecordedNodes } from '../../locate/manifests/judge.ts';
import { findOtherImages } from './images.ts';

export async function reportProduction(session: Session, { usable, advice }: FoundManifests): Promise<void> {
  const nodesWithoutManifest = findUnrecordedNodes(usable.map(({ manifest }) => manifest));
  const fact: ProductionFact = {
    manifests: usable.map(({ manifest, path }) => ({
      node: manifest.node,
      path,
      recordedAt: manifest.endedAt,
    })),
    otherImages:
      usable.length === 0
        ? []
        : await compareImages(
            session,
            usable.map(({ manifest }) => manifest),
          ),
    ...(nodesWithoutManifest.length > 0 && { nodesWithoutManifest }),
    ...(advice && { advice }),
  };
  reportFact({ event: 'production', ...fact });
}

async function compareImages({ swarm, stacks }: Session, manifests: readonly Manifest[]) {
  // A TypeScript drill may have stopped a node.
  const containers = await Promise.all(
    swarm.nodes.map(async ({ engine }) => listOfService(engine).catch(() => [])),
  );
  // Nodes get their images through `docker load`, which drops the registry digest. A swarm shortens names such as docker.io/library/redis.
  const inFull = (image: string): string => fullName(parseImageName(image));
  const running = containers.flat().map((one) => {
    const fact = swarm.lab.images.find(({ reference }) => inFull(reference) === inFull(one.Image));
    return { fullName: serviceOf(one), imageId: one.ImageID, digest: fact?.digest, aliases: fact?.aliases };
  });
  // An upgrade rehearsal runs other images on purpose.
  const replaced = stacks
    .flatMap(({ services }) => services)
    .filter(({ replaces }) => replaces !== undefined);
  const others = running.filter((one) => !replaced.some((service) => service.fullName === one.fullName));
  return findOtherImages(manifests, stacks, others);
}
