// Backs swarm state up and restores it with the code of `swarm-drill swarm backup` and `swarm restore`.
import { Readable } from 'node:stream';
import { buffer, json } from 'node:stream/consumers';
import type { ArtifactReader, Limit, Method } from '../../../../model/method.ts';
import { seconds } from '../../../../support/clock.ts';
import { count } from '../../../../support/count.ts';
import { finding } from '../../../../support/errors.ts';
import { step } from '../../../../support/trace.ts';
import { withRollback } from '../../../../support/with-cleanup.ts';
import { backup } from '../../../../swarm-backup/backup.ts';
import { siteManager } from '../../../../swarm-backup/engine/site-node.ts';
import { memoryTarget } from '../../../../swarm-backup/file/target.ts';
import { takeRaftSnapshot } from '../../../../swarm-backup/raft-snapshot.ts';
import { restore } from '../../../../swarm-backup/restore.ts';
import { nameNodes, type Topology } from '../../../../lab/swarm/name-nodes.ts';
import { Site } from '../../../../lab/swarm/site.ts';
import { Swarm } from '../../../../lab/swarm/swarm.ts';
import { defineMethod } from '../define.ts';
import { loadAge } from '../../../../support/libraries.cjs';

/** The file, as `swarm-drill swarm backup` writes it. */
const FILE = 'swarm.age';
/** What an operator would keep elsewhere; the vault encrypts it, as it does the file. */
const KEYS = 'keys.json';

interface Keys {
  readonly identity: string;
  /** Of an autolocked swarm. */
  readonly unlockKey?: string;
}

/** Name and address of the manager that was copied. */
type Metadata = Readonly<Record<'node' | 'address', string>>;

const NOT_IN_RAFT: readonly Limit[] = [
  {
    sentence:
      'volume contents, images, plugins, daemon configuration and registry logins: they are not in the raft log',
  },
  {
    sentence:
      'the membership of the other nodes: other managers and lost workers have to join again, under new node ids',
  },
  { sentence: 'the unlock key of an autolocked swarm of several managers: the restored swarm has a new one' },
];
const KEYLESS: Limit = {
  sentence:
    'an autolocked swarm: this backup does not contain the unlock key, so the restore is always refused',
};

export interface SwarmStateOptions {
  /**
   * Lets all managers take a raft snapshot before the copy, if there are several, so that a restore has a leader 10 to 20 s earlier. Default
   * true: the swarm of a drill is nobody's. `swarm-drill swarm backup` does so only when it is asked to.
   */
  readonly raftSnapshot?: boolean;
  /** Keeps the unlock key of an autolocked swarm, in a file next to the copy. Default true; false for a drill in which it is lost. */
  readonly keepUnlockKey?: boolean;
}

/** Where swarm state is restored: on one new node of the site, or together with further nodes that join it. */
export type SwarmTarget =
  | Site
  | {
      readonly site: Site;
      /** Nodes in addition to the restored manager. They start while the state is restored. */
      readonly join: Partial<Topology>;
    };

/**
 * Backs up one manager's `/var/lib/docker/swarm` and restores it on a new node at the old address, as a swarm of one manager.
 * Autolocked swarms are restored with the unlock key that they had; with several managers they get a new one.
 * The backup stops nothing, and throws `not-copied` when the manager does not receive the changes of the swarm; the restore throws `moved-address`, `state-refused`, `not-the-same`, `no-unlock-key`, `wrong-unlock-key`, `not-sealed`.
 */
export function swarmState({ raftSnapshot = true, keepUnlockKey = true }: SwarmStateOptions = {}): Method<
  Swarm,
  SwarmTarget,
  Swarm
> {
  return defineMethod({
    name: [
      'swarm state',
      ...(raftSnapshot ? [] : ['without raft snapshot']),
      ...(keepUnlockKey ? [] : ['without unlock key']),
    ].join(', '),
    limits: [...NOT_IN_RAFT, ...(keepUnlockKey ? [] : [KEYLESS])],

    async backup(swarm, artifact) {
      const node = await swarm.manager();
      const manager = siteManager(swarm.site, node);
      const identity = await loadAge().generateX25519Identity();
      const unlockKey = (await node.engine.swarm.unlockKey()) || undefined;
      const target = memoryTarget(FILE);
      // A node of a drill is thrown away: no later command has to set the interval back.
      if (raftSnapshot && swarm.managers.length > 1)
        await step('take a raft snapshot', () => takeRaftSnapshot(manager, async () => {}));
      const { manifest } = await backup(manager, {
        target,
        sealWith: { recipients: [await loadAge().identityToRecipient(identity)] },
        unlockKey,
        tool: 'swarm-drill (drill)',
      });
      await artifact.put(FILE, target.open());
      const keys: Keys = { identity, ...(keepUnlockKey && unlockKey !== undefined && { unlockKey }) };
      await artifact.put(KEYS, Readable.from([JSON.stringify(keys)]));
      const { cluster, raftIndex } = manifest;
      return { node: node.name, address: node.address, cluster: cluster.id, raftIndex, stopped: [] };
    },

    restore: restoreOnto,
  });
}

async function restoreOnto(artifact: ArtifactReader<Metadata>, target: SwarmTarget): Promise<Swarm> {
  const { site, join } = target instanceof Site ? { site: target, join: {} } : target;
  const others = nameNodes(join, new Set([artifact.metadata.node]));
  const [swarm, started] = await Promise.all([
    restoreManager(artifact, site),
    others.length > 0
      ? step(`start ${count(others.length, 'more node')}`, () => site.startNodes(others))
      : [],
  ]);
  if (started.length > 0) await step('join the nodes', () => swarm.joinNodes(started));
  return swarm;
}

/** @returns a swarm of one manager */
async function restoreManager(artifact: ArtifactReader<Metadata>, site: Site): Promise<Swarm> {
  const { node: name, address } = artifact.metadata;
  const manager = { name, role: 'manager' } as const;
  if (site.addressOf(manager) !== address)
    throw finding(
      `the backup is from ${name} at ${address}, but this node has ${site.addressOf(manager)}: a restored manager needs its old address, because --force-new-cluster does not change it`,
      { code: 'moved-address' },
    );
  const [empty, bytes, { identity, unlockKey }] = await Promise.all([
    step(`create ${name}`, () => site.createEmptyNode(manager)),
    step('fetch the swarm file', () => buffer(artifact.open(FILE))),
    json(artifact.open(KEYS)) as Promise<Keys>,
  ]);
  await withRollback(
    () =>
      restore(siteManager(site, empty), {
        source: { name: FILE, open: () => Readable.from([bytes]) },
        openWith: { identities: [identity] },
        unlockKey,
        // An operator would write it down. What needs it in a drill asks a manager for it.
        keepUnlockKey: async () => {},
        yes: false,
        force: false,
        // The checks of the drill show what it drops.
        allowsOlderEngine: true,
      }),
    // A refused restore leaves a node that has no log and would be in the way of the next one. Others are needed to see what failed.
    async () => ((await empty.isNew()) ? empty.destroy() : undefined),
    { code: 'not-removed', limit: seconds(60) },
  );
  return new Swarm(site, [await empty.reconnect()]);
}
