// Finds this drill's projects among those of production.
import type { Manifest, ServiceRecord } from './manifest/format.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';

/**
 * Returns the drill's stacks by their names in production. Compose names a project after its directory, which differs between checkouts.
 * So a stack without a namesake matches the only other project that has the same services and images.
 */
export function matchProjects(
  manifests: readonly Pick<Manifest, 'services'>[],
  stacks: readonly StackFacts[],
): ReadonlyMap<string, StackFacts> {
  const projects = Map.groupBy(
    manifests.flatMap(({ services }) => services),
    ({ project }) => project,
  );
  const matched = new Map(stacks.filter(({ name }) => projects.has(name)).map((one) => [one.name, one]));
  for (const stack of stacks.filter(({ name }) => !projects.has(name))) {
    const [only, other] = [...projects].filter(
      ([name, services]) => !matched.has(name) && runsStack(services, stack),
    );
    if (only && !other) matched.set(only[0], stack);
  }
  return matched;
}

function runsStack(running: readonly ServiceRecord[], { services }: StackFacts): boolean {
  const expected = services.filter(({ replicas }) => replicas > 0);
  return (
    expected.length > 0 &&
    expected.every(({ name, image, inProject }) =>
      running.some(
        (one) =>
          one.service === name &&
          (inProject?.built !== undefined || withoutTag(one.image) === withoutTag(image)),
      ),
    )
  );
}

const withoutTag = (image: string): string => image.replace(/[:@][^/]*$/, '');
