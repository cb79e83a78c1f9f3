// Chooses how a swarm file can be restored, and checks that this machine may be restored from it.
import { buffer } from 'node:stream/consumers';
import { finding } from '../../support/errors.ts';
import { step } from '../../support/trace.ts';
import { unsealKeyFile } from '../autolock/unseal.ts';
import { requireUnlockKey } from './backup.ts';
import type { SwarmProbe } from '../engine/probe.ts';
import { isExpired, KNOWN_MANAGERS, NODE_CERTIFICATE, NODE_KEY } from '../file/node-key.ts';
import { readSwarmFile } from '../file/read.ts';
import type { OpeningKey } from '../file/seal.ts';
import type { SwarmFileSource } from '../file/target.ts';
import type { Manager } from '../engine/manager.ts';
import type { Manifest } from '../file/manifest.ts';
import { type Container, listStoppable } from '../running/containers.ts';
import { requireAddress } from './address.ts';
import { requireEngineVersion } from './older-engine.ts';
import { requireOtherManagersGone } from './other-managers.ts';
import { requireConsent } from './own-swarm.ts';

export interface OpenableFile {
  readonly source: SwarmFileSource;
  readonly openWith: OpeningKey;
}

export type RestoreStrategy =
  /** `swarm init --force-new-cluster`: removes the other managers from raft. */
  | { readonly by: 'forced initialisation' }
  /** A single autolocked manager only needs its key, and a forced initialisation would break it while it is locked. */
  | { readonly by: 'unlock key'; readonly unlockKey: string }
  /**
   * Several autolocked managers: locked, they can't be initialised by force; unlocked, they wait for those that are lost. So the
   * copy gets the node key unsealed, is initialised by force, and is locked again with a new unlock key. The same for one whose
   * certificate has expired: an engine starts with it only by force.
   */
  | { readonly by: 'unsealed key'; readonly unlockKey: string; readonly sealedKey: string };

/** Files of the swarm directory that decide whether and how it can be restored. */
const DECISIVE: readonly string[] = [NODE_KEY, NODE_CERTIFICATE, KNOWN_MANAGERS];

/** Reads the file to its end. @returns also the texts of its decisive files, by path */
export async function readWholeFile({ source, openWith }: OpenableFile) {
  const texts = new Map<string, string>();
  const manifest = await readSwarmFile(source, openWith, async ({ path }, content) => {
    if (DECISIVE.includes(path)) texts.set(path, (await buffer(content)).toString('utf8'));
    else for await (const _chunk of content);
  });
  return { manifest, texts };
}

/**
 * @param texts of the file, see `readWholeFile`
 * @throws DrillError `no-unlock-key`, `wrong-unlock-key`; where the key is unsealed what `unsealKeyFile` throws
 */
export function chooseStrategy(
  { cluster }: Manifest,
  texts: ReadonlyMap<string, string>,
  unlockKey: string | undefined,
): RestoreStrategy {
  const usual = strategyOf({ cluster });
  const nodeKey = texts.get(NODE_KEY) ?? '';
  const by = usual === 'unlock key' && isExpired(texts.get(NODE_CERTIFICATE)) ? 'unsealed key' : usual;
  if (by === 'forced initialisation') return { by };
  requireUnlockKey(nodeKey, unlockKey, 'backup');
  const given = unlockKey as string;
  if (by === 'unlock key') return { by, unlockKey: given };
  // Everything in it must open before anything is touched. It is unsealed again when it is written.
  unsealKeyFile(nodeKey, given);
  return { by, unlockKey: given, sealedKey: nodeKey };
}

export const strategyOf = ({
  cluster: { autolock, managers },
}: Pick<Manifest, 'cluster'>): RestoreStrategy['by'] =>
  autolock ? (managers > 1 ? 'unsealed key' : 'unlock key') : 'forced initialisation';

/** @throws DrillError `unlock-key-unkept` when the restored swarm gets a new unlock key and nothing would keep it */
export function requireKeeper(
  { by }: RestoreStrategy,
  { keepUnlockKey }: { readonly keepUnlockKey?: unknown },
): void {
  if (by === 'unsealed key' && keepUnlockKey === undefined)
    throw finding(
      'the restored swarm gets a new unlock key, but there is no terminal to show it on, and no file to write it to',
      {
        code: 'unlock-key-unkept',
        hint: 'Pass --new-unlock-key-file with the name of a new file, or run the command in a terminal, without --json and without redirecting its output.',
      },
    );
}

interface Cleared {
  /** Those that run here and have to run again; the services will be those of the backup. */
  readonly containers: Container[];
  /** Which swarm is replaced, and whether it is newer than the file; undefined if there is none. */
  readonly replaced: string | undefined;
  readonly warnings: readonly string[];
}

interface PreflightOptions {
  readonly manifest: Manifest;
  /** The `state.json` of the file. */
  readonly knownManagers?: string | undefined;
  readonly yes: boolean;
  readonly addressIsFree?: boolean | undefined;
  readonly allowsOlderEngine?: boolean | undefined;
}

/**
 * Other managers are looked for first: what is advised after that would do harm while one of them runs.
 * @throws DrillError `others-alive`, `older-engine`, `moved-address`, `address-taken`, `swarm-exists`, `no-swarm-mode`, `unfinished-tasks`
 */
export async function preflightRestore(
  manager: Manager,
  probe: SwarmProbe,
  { manifest, knownManagers, yes, addressIsFree, allowsOlderEngine }: PreflightOptions,
): Promise<Cleared> {
  requireAlone(manager, probe, manifest.cluster.id);
  const { warnings, isAddressTaken } = await step('look for other managers', () =>
    requireOtherManagersGone(manager, manifest, knownManagers),
  );
  if (!allowsOlderEngine && probe.state !== 'silent') await requireEngineVersion(manager, manifest);
  await requireAddress(manager, manifest.node, { isTaken: isAddressTaken, addressIsFree });
  const replaced = await requireConsent(manager, probe, { manifest, yes });
  if (probe.state === 'none') await requireSwarmMode(manager);
  return { containers: probe.state === 'silent' ? [] : await listStoppable(manager), replaced, warnings };
}

/** A manager of a swarm that works is not replaced. @throws DrillError `others-alive` */
function requireAlone({ name }: Manager, probe: SwarmProbe, backedUp: string): void {
  if (probe.state !== 'manager') return;
  const others = probe.members.filter(
    ({ ID, ManagerStatus }) => ID !== probe.nodeId && ManagerStatus?.Reachability === 'reachable',
  );
  if (others.length === 0) return;
  const names = others.map(({ Description }) => Description.Hostname).toSorted();
  const self = probe.members.find(({ ID }) => ID === probe.nodeId)?.Description.Hostname ?? probe.nodeId;
  throw probe.clusterId === backedUp
    ? finding(
        `${name} belongs to a swarm whose other managers still run (${names.join(', ')}): a restore would make two swarms with one identity`,
        {
          code: 'others-alive',
          hint: 'Do not restore: this swarm works, and is newer than the backup. To roll back to the backup anyway, first shut down the other managers. They must never start again with their current swarm state.',
        },
      )
    : finding(
        `${name} and other managers (${names.join(', ')}) are running a swarm, but the backup is from a different swarm`,
        {
          code: 'others-alive',
          // A demoted manager is refused for a moment.
          hint: `Restore on a machine that is not part of a swarm. To use this machine, first leave its current swarm: docker node demote ${self} && until docker swarm leave; do sleep 1; done`,
        },
      );
}

/** An engine of version 29 or later refuses to start a swarm with nftables, unless a feature allows it, which it does not report. */
async function requireSwarmMode({ engine, name }: Manager): Promise<void> {
  const { Driver = '' } = (await engine.info()).FirewallBackend ?? {};
  if (Driver.startsWith('nftables'))
    throw finding(
      `the engine of ${name} uses nftables, which Docker does not allow in swarm mode by default`,
      {
        code: 'no-swarm-mode',
        hint: 'Remove `firewall-backend` from daemon.json or from the dockerd command line, and restart the engine. To keep nftables, see "Version compatibility" in docs/reference/engine-versions.md.',
      },
    );
}
