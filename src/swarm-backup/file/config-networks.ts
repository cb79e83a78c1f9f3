// Configuration networks, from which networks of a swarm take their settings: each node has its own (`docker network create --config-only`),
// and no copy of a swarm has them.
import { z } from 'zod';
import type { Engine } from '../../lab/engine/engine.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { createNetworkCommand } from '../../lab/swarm/network-spec.ts';

const words = z.record(z.string(), z.string()).nullish();

export const configNetworkSchema = z.object({
  name: z.string().min(1),
  /** Networks of the swarm that take their settings from it. */
  usedBy: z.array(z.string()),
  /** What it is created with, as the engine of the backed-up manager reports it. Absent when that manager does not have it. */
  settings: z
    .object({
      EnableIPv6: z.boolean().optional(),
      IPAM: z
        .object({
          Driver: z.string().optional(),
          Options: words,
          Config: z
            .array(
              z.object({
                Subnet: z.string().optional(),
                IPRange: z.string().optional(),
                Gateway: z.string().optional(),
                AuxiliaryAddresses: words,
              }),
            )
            .nullish(),
        })
        .optional(),
      Options: words,
      Labels: words,
    })
    .optional(),
});

export type ConfigNetwork = z.infer<typeof configNetworkSchema>;

/** Lists those that networks of the swarm need, with the settings that they have on this node. */
export async function listConfigNetworks({ networks }: Pick<Engine, 'networks'>): Promise<ConfigNetwork[]> {
  const usedBy = new Map<string, string[]>();
  for (const { Name, ConfigFrom } of await networks.list({ scope: ['swarm'] }))
    if (ConfigFrom?.Network)
      usedBy.set(ConfigFrom.Network, [...(usedBy.get(ConfigFrom.Network) ?? []), Name]);
  const found = [...usedBy].map(async ([name, users]) => {
    const settings = await ignoreNotFound(networks.inspect(name));
    return configNetworkSchema.parse({ name, usedBy: users, settings });
  });
  return Promise.all(found);
}

/** The command that creates it; without its settings where the backup does not know them. */
export const createConfigNetwork = ({ name, settings }: Omit<ConfigNetwork, 'usedBy'>): string =>
  createNetworkCommand({ ...(settings as object), Name: name, ConfigOnly: true });
