// Stacks with the images that `--image service=image` asks for.
import { posix, relative } from 'node:path';
import type { MovedMount } from '../../databases/database.ts';
import { databaseOf } from '../../databases/recognise.ts';
import { parseImageName } from '../../lab/named/name.ts';
import type { ReplacedImage } from '../../model/upgrade.ts';
import type { OtherImages } from './overrides.ts';
import { readTextSync } from '../../support/read-text.ts';
import { knowNames } from '../../support/redaction/names.ts';
import { findService } from '../mounts/lookup.ts';
import { hereOf, type MountFacts, type ServiceFacts, type StackFacts } from '../compose/facts.ts';
import { nameOf } from '../compose/names.ts';

/** @throws DrillError `usage` for a service that no stack has, and for an invalid name of an image */
export function withOtherImages(stacks: readonly StackFacts[], others: OtherImages): readonly StackFacts[] {
  const images = new Map(
    Object.entries(others).map(([name, image]) => [findService(name, stacks, '--image'), image] as const),
  );
  if (images.size === 0) return stacks;
  for (const image of images.values()) parseImageName(image);
  knowNames([...images.values()]);
  return stacks.map((stack) => ({
    ...stack,
    services: stack.services.map((service) => {
      const image = images.get(service);
      if (image === undefined) return service;
      const { inProject } = service;
      return {
        ...service,
        image,
        replaces: service.image,
        mounts: mountsFor({ ...service, image }),
        ...(inProject && { inProject: { ...inProject, built: undefined } }),
      };
    }),
  }));
}

type RehearsedMount = MountFacts & { readonly moved?: MovedMount };

/** Moves the data mount to where the new image expects it. */
function mountsFor(service: ServiceFacts): readonly RehearsedMount[] {
  const moved = databaseOf(service)?.findMovedMount?.(service);
  const { mounts } = service;
  if (!moved || mounts.some(({ target }) => isAt(target, moved.to))) return mounts;
  return mounts.map((one) => (isAt(one.target, moved.from) ? { ...one, target: moved.to, moved } : one));
}

const isAt = (target: string, path: string): boolean => posix.resolve('/', target) === path;

export const movedMountOf = ({
  mounts,
}: {
  readonly mounts: readonly RehearsedMount[];
}): MovedMount | undefined => mounts.find(({ moved }) => moved)?.moved;

/** Returns where the drill mounts what the compose files mount at this path. */
export function rehearsedTarget(service: ServiceFacts, target: string): string {
  const moved = movedMountOf(service);
  return moved && isAt(target, moved.from) ? moved.to : target;
}

/** Whether the drill is an upgrade rehearsal: `--image` has replaced the image of a service. */
export const isUpgrade = ({ stacks }: { readonly stacks: readonly StackFacts[] }): boolean =>
  stacks.some(({ services }) => services.some(({ replaces }) => replaces !== undefined));

export const listReplaced = (stacks: readonly StackFacts[]): ReplacedImage[] =>
  stacks.flatMap((stack) =>
    stack.services.flatMap((service) => {
      const { replaces: from, image: to } = service;
      if (from === undefined) return [];
      const at = findLine(stack, service, 'image:');
      const moved = movedMountOf(service);
      const line = moved && findLine(stack, service, moved.from);
      return {
        service: nameOf(service, stacks),
        from,
        to,
        ...(at !== undefined && { at }),
        ...(moved && { mount: { ...moved, ...(line !== undefined && { at: line }) } }),
      };
    }),
  );

/** Returns e.g. `compose.yml, line 12` for the first line of the service with this text, or else for the service itself. */
export function findLine(stack: StackFacts, { position }: ServiceFacts, text: string): string | undefined {
  if (stack.isGenerated) return undefined;
  const lines = readTextSync(hereOf(stack, position.file))
    .split('\n')
    .slice(position.line - 1);
  const indentOf = (line: string): number => line.search(/\S/);
  const end = lines.findIndex(
    (line, index) => index > 0 && /^\s*[^\s#]/.test(line) && indentOf(line) <= indentOf(lines[0] ?? ''),
  );
  const index = lines
    .slice(0, end < 0 ? undefined : end)
    .findIndex((line) => line.replace(/(?:^|\s)#.*/, '').includes(text));
  const file = stack.backedUp ? position.file : relative(process.cwd(), position.file);
  return `${file}, line ${position.line + Math.max(0, index)}`;
}
