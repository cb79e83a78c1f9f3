// The words for a stack that lets a service start without its data.
import { defineFindings } from '../../../../../model/finding.ts';
import { listNames } from '../../compare/wording.ts';

/** `at` is where the service is defined: `stack.yml, line 3`. */
type OfService = { service: string; at: string };
type Placed = OfService & { volume: string; home: string; node: string; isBackup: boolean };
type Pin = { constraints: string; services: readonly string[] };

const pin = ({ service, at, home }: Placed): string =>
  `Add a placement constraint that only one node meets to the service ${service} (${at}), such as \`deploy: { placement: { constraints: [node.labels.data == true] } }\`, and give that label to the node that has the data (here ${home})`;

const mayStart = ({ node, isBackup, volume }: Placed): string =>
  `Swarm may start it on ${node}, where it ${isBackup ? 'backs up' : 'gets'} an empty volume ${volume}`;

export const found = defineFindings({
  'started-on-empty-volume': (placed: Placed) => ({
    text: `${placed.service} has no placement constraint that keeps it with its data: Swarm started it on ${placed.node} with an empty volume ${placed.volume}, while the data is on ${placed.home} (${placed.at})`,
    advice: pin(placed),
  }),
  'may-start-on-empty-volume': (placed: Placed) => ({
    text: `${placed.service} has no placement constraint that keeps it with its data: ${mayStart(placed)} (${placed.at})`,
    advice: pin(placed),
  }),
  'pinned-only-by-directory': (placed: Placed & { directory: string }) => ({
    text: `${placed.service} has no placement constraint that keeps it with its data: if ${placed.directory} exists on several nodes, ${mayStart(placed)} (${placed.at})`,
    advice: pin(placed),
  }),
  'placement-not-tested': ({ shared, pins }: { shared: readonly string[]; pins: readonly Pin[] }) => {
    const selections = pins.map(({ constraints, services }) => `\`${constraints}\` (${services.join(', ')})`);
    const assumed = [
      ...(shared.length > 0
        ? [
            `${listNames({ names: shared.slice(0, 3), total: shared.length })} ${shared.length > 1 ? 'are' : 'is'} on shared storage`,
          ]
        : []),
      ...(pins.length > 0 ? [`only the node with the data meets ${selections.join(', ')}`] : []),
    ];
    return { text: `the drill assumes that, in production, ${assumed.join(', and that ')}` };
  },

  'anonymous-volume-lost': ({ service, at, path }: OfService & { path: string }) => ({
    text: `${service} keeps its data in ${path} without a named volume, so its new task started empty (${at})`,
    advice: `Mount a named volume at ${path} in the service ${service}`,
  }),
  'volume-above-data': ({
    service,
    at,
    path,
    mount,
    mountedAt,
  }: OfService & { path: string; mount: string; mountedAt: string }) => ({
    text: `${service} mounts the ${mount} at ${mountedAt} instead of at ${path}, its image's VOLUME, so the data is in an anonymous volume, which a new container does not get (${at})`,
    advice: `Mount the ${mount} at ${path} in the service ${service}. In production, first copy the data out of the running container: the next deployment starts empty`,
  }),
});
