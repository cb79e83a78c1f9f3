// Copies swarms hundreds of times while they work, and counts the copies that have every change that was acknowledged before. Each is read to
// its end; the last of each kind is restored, too. `COPIES=n` of each kind (default 20), or as
// many as `MINUTES=n` allow; `VERSIONS=26.1,28.5`; `KINDS=quiet,lags`.
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { Readable } from 'node:stream';
import { swarmState } from '../../src/pipeline/backup/methods/swarm/swarm-state.ts';
import type { EngineVersion, Lab } from '../../src/lab/lab.ts';
import { ENGINE_VERSIONS } from '../../src/support/engine-version.ts';
import { monotonic } from '../../src/support/clock.ts';
import { reasonOf } from '../../src/support/errors.ts';
import { Scope } from '../../src/support/scope.ts';
import { backup, type BackupResult } from '../../src/swarm-backup/backup.ts';
import { siteManager } from '../../src/swarm-backup/engine/site-node.ts';
import { memoryTarget } from '../../src/swarm-backup/file/target.ts';
import { Site } from '../../src/lab/swarm/site.ts';
import { Swarm } from '../../src/lab/swarm/swarm.ts';
import { id, median } from '../measure.ts';
import { contentsOf } from './contents.ts';
import { Client, EVENTS, letLag, setSnapshotInterval } from './load.ts';

const copiesOfKind = Number(process.env['COPIES'] ?? 20);
const limit = Number(process.env['MINUTES'] ?? Infinity) * 60;
const listed = (name: string): string[] | undefined => process.env[name]?.split(',');
export const versionsToCopy: readonly EngineVersion[] = ENGINE_VERSIONS.filter(
  (version) => listed('VERSIONS')?.includes(version) ?? version === '26.1',
);

interface Kind {
  readonly name: string;
  readonly managers: number;
  readonly isLocked?: boolean;
  /** Size of each config and pause between two, in bytes and milliseconds. Absent: nothing changes meanwhile. */
  readonly load?: readonly [number, number];
  readonly event?: keyof typeof EVENTS;
  readonly lags?: boolean;
}

const KINDS: readonly Kind[] = [
  { name: 'quiet', managers: 1 },
  { name: 'busy', managers: 1, load: [200, 100] },
  { name: 'large changes', managers: 1, load: [480_000, 0] },
  { name: 'quiet', managers: 3 },
  { name: 'busy', managers: 3, load: [200, 100] },
  { name: 'a follower lags', managers: 3, lags: true },
  { name: 'new root certificate', managers: 3, load: [200, 100], event: 'a root certificate is replaced' },
  { name: 'autolocked', managers: 3, isLocked: true, load: [200, 100] },
  {
    name: 'new unlock key',
    managers: 3,
    isLocked: true,
    load: [200, 100],
    event: 'the unlock key is replaced',
  },
];

export async function copies(lab: Lab): Promise<void> {
  const kinds = KINDS.filter(({ name }) => listed('KINDS')?.some((one) => name.includes(one)) ?? true);
  const all = versionsToCopy.flatMap((version) => kinds.map((kind) => [version, kind] as const));
  const end = monotonic() + limit;
  for (const [at, [version, kind]] of all.entries()) {
    const now = monotonic();
    await copyKind(lab, version, kind, now + (end - now) / (all.length - at));
  }
}

interface Copy extends BackupResult {
  readonly node: string;
  readonly target: ReturnType<typeof memoryTarget>;
  readonly unlockKey: string;
  readonly before: readonly string[];
}

/** @param deadline for the last copy to begin */
async function copyKind(lab: Lab, version: EngineVersion, kind: Kind, deadline: number): Promise<void> {
  const scope = new Scope();
  const identity = await generateX25519Identity();
  const sealWith = { recipients: [await identityToRecipient(identity)] };
  const seconds: number[] = [];
  const bad: string[] = [];
  let last: Copy | undefined;
  try {
    const site = (await Site.open({ lab, run: id(), drill: 'copies', scope })).withEngineVersion(version);
    const swarm = await Swarm.start(site, { managers: kind.managers, workers: 0 });
    const { engine } = await swarm.manager();
    const client = new Client(engine);
    // A snapshot every few seconds: files come and go as they do within months.
    await setSnapshotInterval(engine, 60);
    if (kind.isLocked) await swarm.lock();
    let copy = 0;
    for (; copy < copiesOfKind && (copy === 0 || monotonic() < deadline); copy++) {
      const node = swarm.managers[copy % kind.managers] ?? swarm.node('manager-1');
      await client.prune();
      await client.write(200);
      const follower = kind.lags ? (await swarm.follower()).name : node.name;
      if (kind.lags) await letLag(swarm, follower, client);
      const before = [...client.acknowledged];
      const make = async (): Promise<Copy> => {
        const target = memoryTarget(`copy ${copy}`);
        const began = monotonic();
        const [made] = await Promise.all([
          backup(siteManager(site, swarm.node(follower)), { target, sealWith, tool: 'bench' }),
          kind.event && EVENTS[kind.event](swarm),
        ]);
        seconds.push(monotonic() - began);
        const unlockKey = await engine.swarm.unlockKey();
        return { ...made, node: follower, target, unlockKey, before };
      };
      try {
        last = kind.load ? await client.during(...kind.load, make) : await make();
        const contents = await contentsOf(last.target, { identities: [identity] }, last.unlockKey);
        const missing = before.filter((name) => !contents.includes(name));
        if (missing.length > 0) bad.push(`copy ${copy} of ${follower} lacks ${missing.join(', ')}`);
      } catch (error) {
        bad.push(`copy ${copy} of ${follower}: ${reasonOf(error)}`);
      }
    }
    const restored = last ? await restoreLast(swarm, last, identity) : 'nothing to restore';
    console.log(
      `${version}, ${kind.managers} managers, ${kind.name}: ${copy - bad.length} of ${copy} copies have every change from before, of ${client.count} in all; ` +
        `median ${median(seconds).toFixed(1)} s, longest ${Math.max(...seconds).toFixed(1)} s; ${restored}`,
    );
    for (const one of bad) console.log(`  ${one}`);
  } finally {
    await scope[Symbol.asyncDispose]();
  }
}

/** Destroys the swarm, and restores the copy on a new node. @returns what came back */
async function restoreLast(swarm: Swarm, copy: Copy, identity: string): Promise<string> {
  const { site } = swarm;
  const { address } = swarm.node(copy.node);
  await Promise.all(swarm.nodes.map((node) => node.destroy()));
  const keys = JSON.stringify({ identity, ...(copy.unlockKey !== '' && { unlockKey: copy.unlockKey }) });
  const metadata = { node: copy.node, address, cluster: copy.manifest.cluster.id, stopped: [] };
  const restored = await swarmState().restore(
    {
      metadata,
      open: (file) => (file === 'keys.json' ? Readable.from([Buffer.from(keys)]) : copy.target.open()),
      pipeTo: () => Promise.reject(new Error('not used')),
      account: () => Promise.reject(new Error('not used')),
    },
    site,
  );
  const found = (await (await restored.manager()).engine.configs.list()).map(({ Spec }) => Spec.Name);
  const there = copy.before.filter((name) => found.includes(name)).length;
  return `the last one is restored with ${there} of ${copy.before.length} configs`;
}
