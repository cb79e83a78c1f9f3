// Compares the images of the lab with those of production. A tag may have moved since production pulled it.
import type { Manifest } from './manifest/format.ts';
import type { ProductionFact } from '../../../model/production.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { matchProjects } from './projects.ts';

interface LabImage {
  /** The full name of the service. */
  readonly fullName: string;
  readonly imageId: string;
  readonly digest: string | undefined;
  readonly aliases?: readonly string[] | undefined;
}

/** An ID also matches a digest, because the containerd image store uses the digest as the ID. */
export function findOtherImages(
  manifests: readonly Manifest[],
  stacks: readonly StackFacts[],
  inLab: readonly LabImage[],
): ProductionFact['otherImages'] {
  const records = manifests.flatMap(({ services }) => services);
  return [...matchProjects(manifests, stacks)].flatMap(([project, { services }]) =>
    services.flatMap(({ name, fullName }) => {
      const all = records.filter((one) => one.project === project && one.service === name);
      // Stopped containers may be left over from an earlier deployment.
      const current = all.some(({ isRunning }) => isRunning) ? all.filter(({ isRunning }) => isRunning) : all;
      const known = current.flatMap(({ imageId, digests }) => [imageId, ...digests]);
      const lab = inLab.find((one) => one.fullName === fullName);
      if (!lab || !current[0]) return [];
      const ofLab = [lab.imageId, lab.digest, ...(lab.aliases ?? [])];
      if (known.some((id) => ofLab.includes(id))) return [];
      return {
        service: nameOf({ name, fullName }, stacks),
        production: current[0].imageId,
        lab: lab.imageId,
      };
    }),
  );
}
