// Puts a backup in the place of the swarm directory, one step at a time; undo.ts undoes each of them.
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { DrillError, finding, wordsOf } from '../support/errors.ts';
import { runLinked } from '../support/program/linked-streams.ts';
import { waitUntil } from '../support/poll.ts';
import { step, operatorCommand } from '../support/trace.ts';
import { AUTOLOCK } from '../lab/swarm/autolock.ts';
import { forceInitialisation } from '../lab/swarm/membership.ts';
import { forceCommand } from '../lab/swarm/force-command.ts';
import { type Manager, START_ENGINE, STOP_ENGINE } from './engine/manager.ts';
import { ENGINE_STATE, isExpired, NODE_CERTIFICATE, NODE_KEY, SWARM } from './file/node-key.ts';
import { waitUntilManaging } from './engine/probe.ts';
import { unlockSwarm } from './engine/unlock.ts';
import type { FileFact, Manifest } from './file/manifest.ts';
import { renewPrivateKey } from './autolock/renew-key.ts';
import { proveLocked, sealAgain } from './autolock/seal-again.ts';
import { unsealKeyFile } from './autolock/unseal.ts';
import { readSwarmFile } from './file/read.ts';
import { addEntry } from './file/write.ts';
import { type RestoreOperation, writeIntentLog } from './intent-log.ts';
import { restoreSnapshotInterval } from './raft-snapshot.ts';
import { isRaftFile, withNodesPaused } from './raft/pause-nodes.ts';
import { factOf, type SwarmFile } from './file/entries.ts';
import { pauseNodes } from './running/paused-nodes.ts';
import type { OpenableFile, RestoreStrategy } from './preflight/restore.ts';

interface StartOptions {
  /** The nodes take no task until they are resumed. */
  readonly pausesNodes?: boolean;
}

/** Unpacks the copy while the engine still runs: a full disk, or a file that has changed since it was checked, does no harm. */
export async function unpackToStaging(
  manager: Manager,
  { source, openWith }: OpenableFile,
  staging: string,
  strategy: RestoreStrategy,
  { pausesNodes = false }: StartOptions = {},
): Promise<void> {
  const packed = pack();
  await runLinked(
    async (signal) => {
      signal.addEventListener('abort', () => packed.destroy(signal.reason as Error));
      const add = (fact: FileFact, content: Parameters<typeof addEntry>[3]): Promise<void> =>
        addEntry(packed, fact, fact.path.replace(SWARM, staging), content, signal);
      const raft: SwarmFile[] = [];
      let nodeKey = Buffer.alloc(0);
      const { node } = await readSwarmFile(source, openWith, async (fact, content) => {
        // With this file an engine first looks for its peers; a forced initialisation writes it again.
        if (fact.path === ENGINE_STATE && strategy.by !== 'unlock key') {
          for await (const _chunk of content);
        } else if (pausesNodes && isRaftFile(fact.path)) raft.push({ ...fact, bytes: await buffer(content) });
        else if (fact.path === NODE_KEY) await add(fact, [(nodeKey = await buffer(content))]);
        else await add(fact, content);
      });
      const unlockKey = 'unlockKey' in strategy ? strategy.unlockKey : '';
      // The engine decides whether it can use files that can't be changed here. `restartSwarm` then pauses the nodes.
      const paused = pausesNodes
        ? await withNodesPaused(raft, { self: node.id, nodeKey: String(nodeKey), unlockKey }).catch(
            () => raft,
          )
        : [];
      for (const file of paused) await add(factOf(file), [file.bytes]);
      packed.finalize();
    },
    () => manager.root.unpack(staging, Readable.from(packed)),
  );
}

/**
 * By hand, nothing has to be unpacked before the engine stops. Where a new cluster is forced, docker-state.json stays out: with it, the
 * engine first looks for its peers.
 * @param root the engine's data root
 */
const unpackCommand = (root: string, { by }: RestoreStrategy): string =>
  [
    `age -d -i <identity file> swarm.age | zstd -d | tar -x -p -C ${root}`,
    ...(by === 'unlock key' ? [] : [`--exclude ${ENGINE_STATE}`]),
    SWARM,
  ].join(' ');

/** No command of Docker, OpenSSL or another common tool takes this key: its passphrase is binary. */
const UNSEAL_COMMAND =
  '# swarm-drill swarm restore does this; docs/reference/swarm-backup.md says what it writes';

/** Exchanges the directories while the engine is stopped. */
export async function swapDirectories(
  manager: Manager,
  operation: RestoreOperation,
  strategy: RestoreStrategy,
): Promise<void> {
  const { root } = manager;
  const { previous, staging } = operation;
  const unsealed = strategy.by === 'unsealed key';
  await writeIntentLog(root, { operation: { ...operation, engine: true, ...(unsealed && { unsealed }) } });
  await step('stop the engine', () => manager.stop(), operatorCommand(manager, STOP_ENGINE));
  await step(
    'set the old swarm directory aside',
    async () => {
      if (await root.has(SWARM)) await root.move(SWARM, previous);
      else await root.makeDirectory(previous);
    },
    operatorCommand(manager, `mv ${root.path}/${SWARM} ${root.path}/${previous}`),
  );
  await step(
    'put the copy in its place',
    () => root.move(staging, SWARM),
    operatorCommand(manager, unpackCommand(root.path, strategy)),
  );
  // Last, so that it is on the disk as shortly as possible: the manager seals it again as soon as it has read its raft log.
  if (strategy.by === 'unsealed key')
    await step(
      'write the unsealed node key',
      () => root.write(NODE_KEY, unsealKeyFile(strategy.sealedKey, strategy.unlockKey)),
      operatorCommand(manager, UNSEAL_COMMAND),
    );
  await step('start the engine', () => manager.start(), operatorCommand(manager, START_ENGINE));
}

/**
 * The data root of a stopped engine is read from its settings, or assumed. An engine that runs on another one has its own swarm, which a
 * forced initialisation would change.
 * @throws DrillError `data-root`
 */
async function requireDataRoot({ engine, root, name }: Manager): Promise<void> {
  const { DockerRootDir } = await engine.info();
  if (!(await root.isAt(DockerRootDir)))
    throw new DrillError(
      `the backup was unpacked in ${root.path}, but the engine of ${name} has its data in ${DockerRootDir}`,
      { code: 'data-root', hint: `Pass --data-root ${DockerRootDir}.` },
    );
}

/**
 * Makes the node a manager of the restored swarm.
 * @returns the new unlock key if the node key was unsealed
 * @throws DrillError `data-root`, `state-refused`, `wrong-unlock-key`, `not-sealed`
 */
export async function restartSwarm(
  manager: Manager,
  { init, node, raftIndex }: Manifest,
  strategy: RestoreStrategy,
  { pausesNodes = false }: StartOptions = {},
): Promise<string | undefined> {
  await requireDataRoot(manager);
  // A forced initialisation sets autolock to what its request says. While it is on, the manager seals its key file at once, with the
  // old unlock key, which is in raft.
  const locked = strategy.by === 'unsealed key' && AUTOLOCK;
  const certificate = locked ? await manager.root.read(NODE_CERTIFICATE) : undefined;
  const request = { ...init, Spec: { ...init.Spec, ...locked } };
  if (strategy.by === 'unlock key')
    // The command asks for the key.
    await step(
      'unlock the swarm',
      () => unlockSwarm(manager, strategy.unlockKey),
      operatorCommand(manager, 'docker swarm unlock'),
    );
  else
    await step(
      'force a new cluster',
      async () => {
        try {
          await forceInitialisation(manager.engine.withLimit(manager.limit), request);
        } catch (cause) {
          if (cause instanceof DrillError) throw cause;
          throw finding('the engine refused to create a swarm from the backup', {
            code: 'state-refused',
            cause,
            ...hintOfRefusal(cause, init),
          });
        }
      },
      operatorCommand(manager, forceCommand(request)),
    );
  if (pausesNodes) await pauseNodes(manager.engine, node.id);
  await step('wait for the manager', () => waitUntilManaging(manager, node.id));
  // One that has expired is renewed only now, in the background; a restart before that would fail (swarmkit, ca/renewer.go).
  await step('wait for a valid certificate', () => waitForCertificate(manager));
  const interval = init.Spec.Raft?.SnapshotInterval;
  // The copy may end between the two changes that the backup's raft snapshot needs.
  if (raftIndex !== undefined && interval !== undefined)
    await restoreSnapshotInterval(manager.engine, interval);
  if (strategy.by !== 'unsealed key') return undefined;
  await renewPrivateKey(manager, certificate);
  const newKey = await step('lock the swarm again', () => sealAgain(manager));
  await step('prove that it is locked', () => proveLocked(manager, node.id, newKey));
  return newKey;
}

/** Swarm gives the new cluster its settings only when it reaches the CA that signs its certificates. */
function hintOfRefusal(cause: unknown, { Spec }: Manifest['init']): { readonly hint?: string } {
  if (!wordsOf(cause).includes('external CA')) return {};
  const { ExternalCAs = [] } = (Spec.CAConfig ?? {}) as { readonly ExternalCAs?: { readonly URL: string }[] };
  const urls = ExternalCAs.map(({ URL }) => URL).join(' or ');
  return {
    hint: `Start the external CA of the swarm first (this host has to reach ${urls}), then restore again.`,
  };
}

const waitForCertificate = ({ name, root, limit }: Manager): Promise<boolean> =>
  waitUntil(
    `a new certificate of ${name}`,
    async () =>
      isExpired(await root.read(NODE_CERTIFICATE))
        ? { notYet: 'the certificate on its disk has expired' }
        : { done: true },
    { limit, blame: 'finding' },
  );
