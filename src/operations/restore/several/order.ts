// How the projects of one machine depend on each other: one defines a network, volume or container that another calls external.
import { dirname } from 'node:path';
import { listDrillFiles } from '../../../drill/file-name.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { readStacks } from '../../../pipeline/deploy/session.ts';
import { isInBackup } from '../../../project/drill-file/in-backup.ts';
import { readFields } from '../../../project/drill-file/read-fields.ts';
import { sourcesOf } from '../../../pipeline/plan/machine-needs.ts';
import { usage } from '../../../support/errors.ts';
import { PROJECT } from '../../../support/project.ts';
import { step } from '../../../support/trace.ts';
import type { Machine } from '../../../restorer/machine/machine.ts';

interface Project {
  /** The name of its drill. */
  readonly name: string;
  readonly stacks: readonly StackFacts[];
}

const objectsOf = (
  stacks: readonly StackFacts[],
  { areExternal }: { readonly areExternal: boolean },
): string[] =>
  stacks.flatMap((stack) =>
    (['network', 'volume'] as const).flatMap((kind) =>
      stack[`${kind}s`]
        .filter(({ isExternal }) => isExternal === areExternal)
        .map(({ fullName }) => `${kind}:${fullName}`),
    ),
  );

const definedBy = (stacks: readonly StackFacts[]): string[] => [
  ...objectsOf(stacks, { areExternal: false }),
  ...stacks.flatMap(({ services }) =>
    services.flatMap(({ inProject }) => (inProject ? `container:${inProject.hosts[0]}` : [])),
  ),
];

const neededBy = (stacks: readonly StackFacts[]): string[] => [
  ...objectsOf(stacks, { areExternal: true }),
  ...stacks.flatMap(({ services }) => services.flatMap(({ inProject }) => inProject?.networkMode ?? [])),
];

/**
 * Returns each project after those that it depends on, and otherwise in the given order. A cycle is no error: a restore creates what is missing.
 * @throws DrillError `usage` if two drills restore the same project
 */
export function inDependencyOrder<T extends Project>(projects: readonly T[]): T[] {
  for (const one of projects)
    for (const { name } of one.stacks) {
      const other = projects.find((each) => each !== one && each.stacks.some((stack) => stack.name === name));
      if (other)
        throw usage(
          `the drills "${one.name}" and "${other.name}" both restore the application "${name}"`,
          'Two drills cannot restore the same data. On the command line, list the drills that you want to restore, and include only one of these two.',
        );
    }
  const visited = new Set<T>();
  const visit = (project: T): T[] => {
    if (visited.has(project)) return [];
    visited.add(project);
    const needed = neededBy(project.stacks);
    const before = projects.filter(({ stacks }) => definedBy(stacks).some((name) => needed.includes(name)));
    return [...before.flatMap(visit), project];
  };
  return projects.flatMap(visit);
}

/**
 * Returns the projects that define the external networks and volumes which the engine lacks. The restore creates them from these definitions, so
 * that those projects can be restored later.
 * @param known the projects of this command. The other drill files are read only if these don't suffice
 */
export async function findProviders(
  { engine }: Machine,
  stacks: readonly StackFacts[],
  known: readonly StackFacts[],
): Promise<StackFacts[]> {
  const [networks, volumes] = await Promise.all([engine.networks.list(), engine.volumes.list()]);
  const existing = [
    ...networks.map(({ Name }) => `network:${Name}`),
    ...volumes.map(({ Name }) => `volume:${Name}`),
    ...definedBy(stacks),
  ];
  const missing = objectsOf(stacks, { areExternal: true }).filter((name) => !existing.includes(name));
  const others = missing.every((name) => definedBy(known).includes(name))
    ? []
    : await step('read the other drills', readAllStacks);
  return [...known, ...others].filter((stack) => definedBy([stack]).some((name) => missing.includes(name)));
}

/** A mistake in another drill must not stop this restore, and another drill's `fetch` must not run. */
async function readAllStacks(): Promise<StackFacts[]> {
  const reading = listDrillFiles(PROJECT)
    .filter(({ file }) => !/\.ts$/i.test(file))
    .map(async ({ file }) => {
      const fields = await readFields(file);
      const paths = [fields.compose, fields.stack, fields.env].flatMap((one) =>
        typeof one === 'object' ? Object.values(one).flat() : one,
      );
      const fetches =
        sourcesOf(fields).some((one) => 'fetch' in one) && paths.some((one) => isInBackup(String(one)));
      // A backup job drill has test values.
      return fetches || fields.backup ? [] : (await readStacks(fields, dirname(file))).stacks;
    });
  return (await Promise.all(reading.map((one) => one.catch(() => [])))).flat();
}
