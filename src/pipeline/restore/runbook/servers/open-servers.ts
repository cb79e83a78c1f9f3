// Starts the lab's substitutes for production's storage servers. A runbook reads from them, and a backup job writes to them.
import { step } from '../../../../support/trace.ts';
import type { Address } from '../../../../project/drill-file/address.ts';
import type { Session } from '../../../deploy/session.ts';
import type { Arrived } from '../../files.ts';
import type { BucketNote } from './bucket-notes.ts';
import { openBuckets } from './buckets.ts';
import type { Files, ServerDirectory } from './server.ts';
import { openSshHost } from './ssh-host.ts';

/** Starts a server for each ssh host, and one for all buckets. */
export async function openServers({ swarm }: Session, addresses: readonly Address[]) {
  const behindSsh = [
    ...Map.groupBy(
      addresses.filter((one) => one.kind === 'ssh'),
      ({ host }) => host,
    ),
  ];
  const inBuckets = addresses.filter((one) => one.kind === 'bucket');
  const opened = await Promise.all(
    behindSsh.map(async ([host, own], index) => {
      const server = await step(`start a server for ${host}`, () =>
        openSshHost(swarm, `ssh-${index + 1}`, own),
      );
      return [host, server] as const;
    }),
  );
  const hosts = new Map(opened);
  const buckets =
    inBuckets[0] && (await step('start a server for the buckets', () => openBuckets(swarm, inBuckets)));
  return {
    servers: [...hosts.values(), ...(buckets ? [buckets] : [])],
    readNotes: async (): Promise<BucketNote[]> => (await buckets?.readNotes()) ?? [],
    /** Undefined for a path of the manager. */
    directoryOf: (address: Address): ServerDirectory | undefined => {
      if (address.kind === 'ssh') return hosts.get(address.host)?.directoryOf(address);
      return address.kind === 'bucket' ? buckets?.directoryOf(address) : undefined;
    },
    /** Undefined for a path of the manager. */
    put: (address: Address, files: Files): Promise<Arrived> | undefined => {
      if (address.kind === 'ssh') return hosts.get(address.host)?.put(address, files);
      return address.kind === 'bucket' ? buckets?.put(address, files) : undefined;
    },
  };
}
