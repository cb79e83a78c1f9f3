// One more compose file, which is merged over the user's own.
import { holdInComposeFile } from '../../lab/swarm/service/hold.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { mapTexts } from '../../project/compose/load-compose-files.ts';
import type { AddedVolumes } from '../../project/drill-file/targets.ts';

/** JSON is YAML. Docker would fill in variables here, too, but not in keys. */
export const asComposeFile = (config: object): string =>
  JSON.stringify(mapTexts(config, (text) => text.replaceAll('$', '$$$$')));

/** Returns a compose file, as data, with the volumes that the restore fills and the user's files don't name. */
export function overlayOf(
  { services }: StackFacts,
  added: AddedVolumes | undefined,
  isWanted = (_volume: string) => true,
) {
  const mounts = services
    .map(({ name, fullName }) => ({
      name,
      own: [...(added?.get(fullName) ?? [])].filter(([volume]) => isWanted(volume)),
    }))
    .filter(({ own }) => own.length > 0);
  return {
    services: Object.fromEntries(
      mounts.map(({ name, own }) => [name, { volumes: own.map((pair) => pair.join(':')) }]),
    ),
    volumes: Object.fromEntries(
      mounts.flatMap(({ own }) => own.map(([volume]) => [volume, { external: true }])),
    ),
  };
}

/** The same for a stack, whose services it also holds back until their data is there. */
export function heldBack(stack: StackFacts, added: AddedVolumes | undefined): object {
  const { services, volumes } = overlayOf(stack, added);
  const held = stack.services.map(({ name, fullName }) => [
    name,
    { ...services[name], ...holdInComposeFile(fullName) },
  ]);
  return { version: stack.version, services: Object.fromEntries(held), volumes };
}
