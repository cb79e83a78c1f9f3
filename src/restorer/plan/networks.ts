// Networks that several projects share. Compose refuses a network of its project that lacks its label.
import type { NetworkSpec } from '../../lab/engine/api.ts';
import { fieldsOf, listOf, textOf, textsOf } from '../../project/compose/raw.ts';
import { externalNetworksOf } from '../../pipeline/deploy/externals.ts';
import { PROJECT_LABEL } from '../../lab/swarm/service/containers.ts';
import { STACK_LABEL } from '../../lab/swarm/service/service-spec.ts';
import { dockerOn, type Machine } from '../machine/machine.ts';
import type { RestoreRequest } from './request.ts';
import { ok, type Row, stop } from './row.ts';

const KEY_LABEL = 'com.docker.compose.network';

/** Returns the missing external networks that another project defines, as that project would create them. */
export const providedNetworks = ({ stacks, providers = [] }: RestoreRequest): NetworkSpec[] =>
  providers.flatMap((stack) =>
    stack.networks
      .filter(({ isExternal, fullName }) => !isExternal && externalNetworksOf(stacks).includes(fullName))
      .map(({ name, fullName, driver, driverOptions, fields }) => ({
        Name: fullName,
        Driver: driver ?? (stack.project ? 'bridge' : 'overlay'),
        Options: driverOptions,
        Internal: fields.internal === true,
        Attachable: fields.attachable === true,
        EnableIPv6: fields.enable_ipv6 === true,
        IPAM: {
          Driver: textOf(fieldsOf(fields.ipam).driver) || 'default',
          Config: listOf(fieldsOf(fields.ipam).config)
            .map(fieldsOf)
            .map((pool) => ({
              Subnet: textOf(pool.subnet),
              IPRange: textOf(pool.ip_range),
              Gateway: textOf(pool.gateway),
              AuxiliaryAddresses: textsOf(pool.aux_addresses),
            })),
        },
        Labels: {
          ...textsOf(fields.labels),
          ...(stack.project
            ? { [PROJECT_LABEL]: stack.name, [KEY_LABEL]: name }
            : { [STACK_LABEL]: stack.name }),
        },
      })),
  );

export async function judgeNetworks(request: RestoreRequest, machine: Machine): Promise<Row[]> {
  const existing = await machine.engine.networks.list();
  const own = request.stacks.flatMap(({ project, networks }) =>
    project ? networks.filter(({ isExternal }) => !isExternal) : [],
  );
  return [
    ...providedNetworks(request).map(({ Name, Labels }) =>
      ok(`network ${Name}`, `is created as ${Labels?.[PROJECT_LABEL] ?? Labels?.[STACK_LABEL]} defines it`),
    ),
    ...own
      .filter(({ name, fullName }) =>
        existing.some(({ Name, Labels }) => Name === fullName && Labels?.[KEY_LABEL] !== name),
      )
      .map(({ fullName }) =>
        stop(
          `network ${fullName}`,
          'exists without the label of this project, so Compose would refuse it',
          `Declare it \`external: true\`. Or take down the projects that use it, and remove it: ${dockerOn(machine, 'network', 'rm', fullName)}`,
        ),
      ),
  ];
}
