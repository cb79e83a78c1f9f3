// The swarm that a restore would replace: says whether it or the file is newer, and refuses until somebody has said yes.
import { finding } from '../../support/errors.ts';
import { step } from '../../support/trace.ts';
import type { Manager } from '../engine/manager.ts';
import { listObjects, type SwarmProbe } from '../engine/probe.ts';
import { type Manifest, missingObjects } from '../file/manifest.ts';
import { ENGINE_STATE } from '../file/node-key.ts';
import { adviseOnQuorum } from './lost-quorum.ts';
import { readOwner, readRaftIndex } from './own-directory.ts';

interface OwnSwarm {
  /** Continues a sentence about that swarm: `is newer than the backup (…)`. */
  readonly standing: string;
  /** Whether it is the swarm of the file, and may have changes that the file lacks. */
  readonly mayBeNewer: boolean;
}

const SHOWN_OBJECTS = 8;

/** @returns what is replaced, as a sentence; undefined if there is no swarm here @throws DrillError `swarm-exists` */
export async function requireConsent(
  manager: Manager,
  probe: SwarmProbe,
  { manifest, yes }: { readonly manifest: Manifest; readonly yes: boolean },
): Promise<string | undefined> {
  const exists = probe.state === 'silent' ? await manager.root.has(ENGINE_STATE) : probe.state !== 'none';
  if (!exists) return undefined;
  const own = await compareWithFile(manager, probe, manifest);
  if (!yes)
    throw finding(`${manager.name} already has a swarm, and that swarm ${own.standing}`, {
      code: 'swarm-exists',
      hint: own.mayBeNewer
        ? `${await adviseToKeep(manager, probe, manifest)} To roll back to the backup and lose all later changes, pass --yes. The current swarm directory is then kept under another name.`
        : 'Pass --yes to replace the existing swarm with the one in the backup. The current swarm directory is then kept under another name.',
    });
  const replaced = `the swarm on ${manager.name} ${own.standing}`;
  await step(`${replaced}: --yes replaces it`, () => undefined);
  return replaced;
}

async function compareWithFile(manager: Manager, probe: SwarmProbe, manifest: Manifest): Promise<OwnSwarm> {
  const { clusterId } = await readOwner(manager.root);
  const lost = await describeLost(manager, probe, manifest);
  if (clusterId !== undefined && clusterId !== manifest.cluster.id)
    return { standing: `is not the one in the backup${lost}`, mayBeNewer: false };
  if (probe.state === 'worker')
    return {
      standing: 'may still be working: this node is a worker in the swarm that was backed up',
      mayBeNewer: true,
    };
  const [here, there] = [await readRaftIndex(manager.root), manifest.raftIndex];
  if (probe.state !== 'manager' && here === undefined)
    return {
      standing: "can't be compared with the backup: it has no raft log that can be read",
      mayBeNewer: false,
    };
  if (here === undefined || there === undefined)
    return { standing: `may be newer than the backup of ${manifest.createdAt}${lost}`, mayBeNewer: true };
  const entries = `raft entry ${here} here, ${there} in the backup of ${manifest.createdAt}`;
  return here >= there
    ? {
        standing: `is ${here > there ? 'newer than' : 'as new as'} the backup (${entries})${lost}`,
        mayBeNewer: true,
      }
    : { standing: `is older than the backup (${entries})${lost}`, mayBeNewer: false };
}

/** Names what a swarm that works has, and the file lacks. */
async function describeLost({ engine }: Manager, probe: SwarmProbe, { objects }: Manifest): Promise<string> {
  if (probe.state !== 'manager') return '';
  const names = missingObjects(await listObjects(engine), objects)
    .filter(({ kind, id, name }) => id !== probe.nodeId && !(kind === 'networks' && name === 'ingress'))
    .map(({ kind, name }) => `${kind.slice(0, -1)} ${name}`);
  if (names.length === 0) return '';
  const more = names.length > SHOWN_OBJECTS ? ` and ${names.length - SHOWN_OBJECTS} more` : '';
  return `; a restore would delete ${names.slice(0, SHOWN_OBJECTS).join(', ')}${more}`;
}

async function adviseToKeep(manager: Manager, probe: SwarmProbe, { init }: Manifest): Promise<string> {
  const { state } = probe;
  if (state === 'error')
    return `First try to fix the error that keeps Docker from starting the existing swarm: "${probe.reason}".`;
  if (state === 'manager') return 'The existing swarm works, so it needs no restore.';
  if (state === 'worker')
    return 'First check whether a manager of the existing swarm is running (`docker info` lists the manager addresses). If a manager is running, the swarm needs no restore.';
  if (state === 'locked')
    return 'The existing swarm is locked. First unlock it (`docker swarm unlock`), and check whether it works.';
  if (state === 'silent')
    return `The existing swarm was found on disk, but Docker does not respond. First start Docker (\`${manager.startCommand}\`), and check whether the existing swarm works.`;
  const advice = await adviseOnQuorum(manager, init);
  return advice === undefined
    ? 'First check with `docker node ls` whether the existing swarm works: it may still be starting.'
    : `It has lost its quorum. ${advice}`;
}
