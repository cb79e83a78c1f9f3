// Whether services with local volumes stay where their data is.
import type { ServiceMount, ServiceSpec } from '../../../../lab/engine/api.ts';
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import { observed } from '../../../../model/observation.ts';
import { eligibleNodes } from '../../../../lab/swarm/service/placement.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { DOES_NOT_PROVE, found, ON_ONLY_NODE } from './wording.ts';

/**
 * Expects each service that mounts a local volume to have exactly one node where it may start. With more, Swarm starts it anywhere after
 * a failure, and the engine there creates an empty volume of the same name. Global services, names with a template such as
 * `data-{{.Node.Hostname}}`, and volumes with a driver or options of their storage are left out. So is a service without constraints
 * in a swarm of one node, where it could not start anywhere else.
 */
export const volumesPinned = (swarm: Swarm): Check => ({
  name: 'volumes pinned to nodes',
  ruleFiles: NAMED_RULES.volumes,
  required: true,
  doesNotProve: DOES_NOT_PROVE.pinned,
  covers: [],
  async observe() {
    const { engine } = await swarm.manager();
    const members = await engine.nodes.list();
    const services = (await engine.services.list()).map(({ Spec }) => Spec).filter(keepsDataLocally);
    const differences = services.flatMap((spec) => {
      const hosts = eligibleNodes(spec, members).map(({ Description }) => Description.Hostname);
      if (hosts.length === 1) return [];
      const volumes = localVolumesOf(spec).map(({ Source = '' }) => Source);
      return hosts.length === 0
        ? found('no-node-meets-constraints', { subject: spec.Name, volumes })
        : found('service-not-pinned', { subject: spec.Name, nodes: hosts.sort(), volumes });
    });
    const compared = services.filter(
      ({ TaskTemplate }) => members.length > 1 || (TaskTemplate.Placement?.Constraints ?? []).length > 0,
    ).length;
    const left = services.length - compared;
    if (left === 0 || differences.length > 0) return observed({ compared: services.length, differences });
    return observed({ compared, differences, excluded: [{ what: ON_ONLY_NODE, count: left }] });
  },
});

const keepsDataLocally = (spec: ServiceSpec): boolean =>
  spec.Mode?.Replicated !== undefined && localVolumesOf(spec).length > 0;

const localVolumesOf = ({ TaskTemplate }: ServiceSpec): ServiceMount[] =>
  (TaskTemplate.ContainerSpec?.Mounts ?? []).filter(isLocal);

function isLocal({ Type, Source = '', VolumeOptions }: ServiceMount): boolean {
  const { Name = 'local', Options } = VolumeOptions?.DriverConfig ?? {};
  const isPlain = (Name || 'local') === 'local' && Object.keys(Options ?? {}).length === 0;
  return Type === 'volume' && Source !== '' && !Source.includes('{{') && isPlain;
}
