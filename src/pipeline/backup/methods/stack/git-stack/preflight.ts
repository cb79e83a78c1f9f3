// Looks for everything that would stop a deployment half-way, or let it succeed without what it needs, before anything is created.
import type { SecretOrConfigSpec } from '../../../../../lab/engine/api.ts';
import { finding } from '../../../../../support/errors.ts';
import { STACK_LABEL } from '../../../../../lab/swarm/service/service-spec.ts';
import type { Swarm } from '../../../../../lab/swarm/swarm.ts';
import { findUnknownNodes } from '../node-constraints.ts';
import { unsealSecrets, type SealedSecrets, type SecretValues } from '../sealed-secrets.ts';
import { readNodeObjects, readSwarmObjects } from '../swarm-objects.ts';
import { findTakenNetworks } from '../taken-networks.ts';
import { findMissingVolumes, findOtherVolumes } from '../volumes.ts';
import type { StackRecord } from './backup.ts';
import { findOtherObjects, toRunningStack, type StackObjects } from './changes.ts';

/**
 * Returns the external secrets that have to be created, with their values. One with a secret driver has none.
 * @throws DrillError `not-deployable`, which lists everything that is wrong; nothing was created
 */
export async function runPreflight(
  record: StackRecord,
  swarm: Swarm,
  stack: string,
  sealed: SealedSecrets,
): Promise<readonly SecretOrConfigSpec[]> {
  const { external, services } = record;
  const objects = await readSwarmObjects(swarm);
  const nodes = await readNodeObjects(swarm);
  const there = toRunningStack(objects, stack);
  const isMissing = (kind: 'networks' | 'configs' | 'secrets', name: string): boolean =>
    !there[kind].some(({ Name }) => Name === name);
  const missing = external.secrets.filter(({ Name }) => isMissing('secrets', Name));
  const values: SecretValues = missing.some(({ Driver }) => !Driver)
    ? await unsealSecrets(sealed)
    : new Map();
  const created = record.networks.filter(({ Name }) => isMissing('networks', Name));
  const problems = [
    {
      reasons: [
        ...external.networks
          .filter((name) => isMissing('networks', name))
          .map((name) => `the external network "${name}" does not exist`),
        ...external.configs
          .filter((name) => isMissing('configs', name))
          .map((name) => `the external config "${name}" does not exist`),
      ],
      hint: "In the drill's code, create each missing network or config before the restore.",
    },
    {
      reasons: missing
        .filter(({ Name, Driver }) => !Driver && !values.get(Name)?.length)
        .map(({ Name }) => `no value for secret ${Name} in the encrypted secrets file`),
      hint: 'Docker does not export the values of secrets, so the restore reads them from an age-encrypted file (restore option `secrets.sealed`). Add the missing values to that file.',
    },
    {
      reasons: findMissingVolumes(external.volumes, nodes),
      hint: 'Restore or create each missing volume before you restore the stack.',
    },
    {
      reasons: [
        ...findOtherVolumes(services, nodes),
        ...findTakenNetworks(created, objects.networks, nodes),
        ...findConflicts(record, there, stack),
      ],
      hint: 'Remove or rename each existing volume, network or config that conflicts with the stack.',
    },
    {
      reasons: findUnknownNodes(services, objects.nodes),
      hint: 'Add the nodes that the placement constraints name, or change the constraints in the compose files.',
    },
  ].filter(({ reasons }) => reasons.length > 0);
  if (problems.length > 0)
    throw finding(
      `cannot deploy the stack (nothing was created): ${problems.flatMap(({ reasons }) => reasons).join('; ')}`,
      { code: 'not-deployable', hint: problems.map(({ hint }) => hint).join(' ') },
    );
  return missing.map((spec) => {
    const value = spec.Driver ? undefined : values.get(spec.Name);
    return value ? { ...spec, Data: Buffer.from(value).toString('base64') } : spec;
  });
}

/** The CLI uses an existing network of the stack as it is, and stops at one of another stack or at other bytes of a config. */
function findConflicts(desired: StackObjects, there: StackObjects, stack: string): string[] {
  const found = desired.networks.flatMap(({ Name }) => there.networks.filter((one) => one.Name === Name));
  const foreign = found.filter(({ Labels }) => Labels?.[STACK_LABEL] !== stack).map(({ Name }) => Name);
  const own = found.map(({ Name }) => Name).filter((name) => !foreign.includes(name));
  return [
    ...foreign.map((name) => `network ${name} exists but does not belong to the stack ${stack}`),
    ...findOtherObjects(there, {
      networks: desired.networks.filter(({ Name }) => own.includes(Name)),
      configs: desired.configs.filter(({ Name }) => there.configs.some((one) => one.Name === Name)),
      secrets: [],
    }),
  ];
}
