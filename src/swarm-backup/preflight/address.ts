// The address of the backed-up manager: this machine needs it, and no other one may have it. A forced initialisation keeps the old address and
// ignores another one, and workers look for their manager there.
import { finding } from '../../support/errors.ts';
import type { Manager } from '../engine/manager.ts';
import type { Manifest } from '../file/manifest.ts';

interface AddressOptions {
  /** Whether another machine has answered there. */
  readonly isTaken: boolean;
  /** Believes that no other machine has it, whatever the network says. */
  readonly addressIsFree: boolean | undefined;
}

/** @throws DrillError `moved-address`, `address-taken` */
export async function requireAddress(
  manager: Manager,
  { address, addressIsOwn, name }: Manifest['node'],
  { isTaken, addressIsFree }: AddressOptions,
): Promise<void> {
  if (!addressIsOwn) return;
  const own = await manager.addresses();
  if (own.includes(address)) return addressIsFree ? undefined : requireOnlyHere(manager, address, name);
  const first = isTaken
    ? `A machine still answers at ${address}, though not as a manager of this swarm. If that machine is the old manager "${name}", start its Docker engine, or run the restore there instead. Otherwise, shut that machine down, or give it another address.`
    : `A swarm can be restored only at its old address. Make sure that the old manager "${name}" is permanently shut down, and not just unreachable.`;
  const then = (await manager.network?.adviseToTake(address)) ?? 'use a machine that has this address.';
  throw finding(
    `the backup is from the manager at ${address}, and ${manager.name} does not have that address (its addresses: ${own.join(', ')})`,
    { code: 'moved-address', hint: `${first} Then ${then}` },
  );
}

/** What is sent to an address of this machine never leaves it: the manager that has it, too, can't be called. */
async function requireOnlyHere({ network, name }: Manager, address: string, backedUp: string): Promise<void> {
  const twin = await network?.findTwin(address);
  if (!twin) return;
  throw finding(
    `another machine (MAC ${twin.hardware}) has the same IP address as ${name} (${address}), and may be the old manager "${backedUp}"`,
    {
      code: 'address-taken',
      hint: `Two managers must not share an address. From the console of ${name}, remove the address temporarily with \`${twin.release}\`. Then repeat the restore command, which can now contact the other machine and tell you whether it is the old manager. If the MAC belongs to a router (proxy ARP) and no other machine uses ${address}, pass --address-is-free instead.`,
    },
  );
}
