// Drills that use the exports of `swarm-drill`, as users of 0.5.0 write them.
// This must compile. Change it only by a step of CHANGELOG.md.
import {
  type Aftermath,
  type Application,
  type Aspect,
  type AspectSeen,
  baselines,
  type Check,
  checks,
  disasters,
  type Drill,
  drill,
  type EngineVersion,
  type Inventory,
  type Kept,
  type Method,
  methods,
  minutes,
  type Node,
  type Observation,
  type Plan,
  type ProofRow,
  recoveries,
  type Restored,
  type Reversible,
  type Seconds,
  seconds,
  type Seeded,
  type Site,
  type Size,
  type Subject,
  Swarm,
  type Topology,
  type Vault,
} from 'swarm-drill';
import type { Volume } from 'swarm-drill/workload';
import { recover, redeploy, sealShopSecrets, Shop, shop, shopFiles } from './shop.ts';

const topology: Topology = {
  managers: 3,
  workers: 2,
  limitedDisks: { 'worker-1': { part: 'all', bytes: 2 ** 30 } },
};
const engineVersion: EngineVersion = '26.1';
const rto: Seconds = minutes(2);
const size: Size = 'small';
const archive = methods.volumeArchive();
const aspects: readonly Aspect[] = ['content', 'owner', 'mode'];
const subject: Subject = { of: 'volumes', aspects, method: archive, requires: [methods.swarmState()] };

interface SeededShop extends Seeded {
  readonly shop: Shop;
}
interface RestoredShop extends Restored {
  readonly shop: Shop;
}

const keepAll = async (
  vault: Vault,
  { swarm, ...running }: Pick<Shop, 'swarm' | 'database' | 'archive' | 'sessions'>,
  files: Volume,
) => ({
  state: await vault.keep(methods.swarmState({ raftSnapshot: true, keepUnlockKey: true }), swarm),
  dump: await vault.keep(methods.postgresDump(), running.database),
  base: await vault.keep(methods.postgresBaseBackup(), running.database),
  pointInTime: await vault.keep(methods.postgresPointInTime(), running.database),
  wal: await vault.keep(methods.postgresWalArchive(), running.archive),
  aof: await vault.keep(methods.valkeyAof(), running.sessions),
  rdb: await vault.keep(methods.valkeyRdb(), running.sessions),
  borg: await vault.keep(methods.borg(), files),
  copy: await vault.keep(methods.dockerCp({ whileStopped: true }), files),
  restic: await vault.keep(methods.restic({ via: 's3' }), files),
  rsync: await vault.keep(methods.rsync(), files),
  uploads: await vault.keep(archive, files),
  companion: await vault.keep(methods.volumeCompanion(), files),
  plugin: await vault.keep(methods.volumePlugin({ whileStopped: true, driver: 'local' }), files),
  stack: await vault.keep(methods.gitStack(), shopFiles(swarm, '/srv/shop')),
  services: await vault.keep(methods.serviceExport(), swarm),
});

const totalLoss: Drill = drill('the shop comes back after every node is lost', {
  variant: 'total',
  tags: ['smoke', 'nightly', 'weekly'],
  runsAlone: 'it needs the whole machine',
  subject,
  failure: 'loss of every node',
  topology,
  objectives: { rto, rpo: seconds(90) },
  addressPool: { pools: ['10.77.0.0/16'], subnetSize: 24 },
  engineVersion,
  otherEngineVersions: ['28.5'],
  images: shop.images,
  vault: { objectStore: true },
  firstResponseLimit: minutes(5),
  recoveryPoint: 'backup',

  async seed({ swarm, seed }): Promise<SeededShop> {
    const running = await shop.deploy(swarm, { seed, size });
    return { app: running, shop: running, canaries: ['a canary'] };
  },
  async baseline({ swarm, seeded }) {
    const uploads = await baselines.files(await seeded.shop.volume('uploads'), ['cache/']);
    return {
      uploads,
      contents: await seeded.shop.contents(uploads),
      identity: await baselines.identity(swarm),
      mounted: await baselines.mountedFiles(swarm),
      root: await baselines.rootCertificate(swarm),
      volumes: await baselines.mountedVolumes(swarm),
    };
  },
  baselineTiming: ({ seeded }) => seeded.shop.timing(),
  backup: async ({ seeded, vault }) => keepAll(vault, seeded.shop, await seeded.shop.volume('uploads')),
  drift: ({ write }) => write(5),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  async restore({ site, kept }): Promise<RestoredShop> {
    const swarm = await kept.state.restoreInto(site.withEngineVersion('28.5'));
    const restored = await shop.restoreInto(swarm, kept);
    await kept.dump.restoreInto(restored.database);
    await redeploy(kept, swarm, await sealShopSecrets(swarm));
    await recover(kept.pointInTime, [kept.wal], await restored.volume('data'));
    return { swarm, app: restored, shop: restored };
  },
  verify: ({ restored: { swarm, shop: restored }, baseline }) => [
    checks.newNetworksFromPool(swarm, { pools: ['10.77.0.0/16'], subnetSize: 24 }),
    checks.nodesRunEngine(swarm, '28.5'),
    checks.filesMatch(() => restored.volume('uploads'), baseline.uploads, {
      excluded: ['cache/'],
      loses: archive.loses,
    }),
    checks.identityMatches(swarm, baseline.identity),
    checks.inventoryMatches(swarm, baseline.inventory, {
      kinds: ['services', 'secrets'],
      loses: archive.loses,
    }),
    checks.swarmLocked(swarm),
    checks.managersAtTheirAddresses(swarm),
    checks.managersReachable(swarm, 3),
    checks.survivesLeaderLoss(swarm, seconds(30)),
    checks.mountedFilesMatch(swarm, baseline.mounted),
    checks.newTaskHasItsFiles(swarm, 'shop_web', baseline.mounted, seconds(60)),
    checks.rootCertificateStable(swarm, baseline.root),
    checks.certificatesValid(swarm),
    checks.nodesActive(swarm),
    checks.routingMeshAnswers(swarm, 8080, '/health'),
    checks.tasksRunning(swarm),
    checks.dataInVolumes(swarm, { ephemeral: ['/tmp'] }),
    checks.mountedVolumesMatch(swarm, baseline.volumes),
    checks.volumesPinned(swarm),
    ...restored.checks(baseline.contents, async () => baselines.files(await restored.volume('uploads'))),
    servicesListed(baseline.inventory),
  ],
});
export default totalLoss;

/** A check of the user's own. */
const servicesListed = ({ objects }: Inventory): Check => ({
  name: 'services were listed',
  required: true,
  covers: ['services'],
  doesNotProve: 'that they run',
  async observe(): Promise<Observation> {
    const compared = Object.keys(objects.services ?? {}).length;
    const seen: AspectSeen = { aspect: 'services', compared, mismatched: 0 };
    return compared > 0 ? { compared, differences: [], aspects: [seen] } : { unproven: 'there were none' };
  },
});

type ShopPlan = Plan<SeededShop, unknown, { readonly uploads: Kept<Volume, unknown> }, Swarm, RestoredShop>;

/** One drill for each failure that the swarm survives. */
const survived = (
  name: string,
  disaster: ShopPlan['disaster'],
  recover: (swarm: Swarm) => Promise<unknown>,
): Drill =>
  drill<SeededShop, unknown, { readonly uploads: Kept<Volume, unknown> }, Swarm, RestoredShop>(name, {
    variant: name.replaceAll(' ', '-'),
    topology: { managers: 3, workers: 1 },
    objectives: {},
    recoveryPoint: 'latest',
    continuousWrites: { through: (survivors): Application => new Shop(survivors) },
    async seed({ swarm, ...options }) {
      const running = await shop.deploy(swarm, options);
      return { app: running, shop: running };
    },
    backup: async ({ vault, seeded }) => ({
      uploads: await keepWith(vault, archive, await seeded.shop.volume('uploads')),
    }),
    drift: ({ write }) => write(1),
    disaster,
    outage: ({ survivors }) => [checks.managersReachable(survivors, 2)],
    async restore({ survivors: swarm }) {
      await recover(swarm);
      const restored = new Shop(swarm);
      return { swarm, app: restored, shop: restored };
    },
    verify: ({ restored: { swarm }, baseline }) => [checks.inventoryMatches(swarm, baseline.inventory)],
  });

const keepWith = (
  vault: Vault,
  method: Method<Volume, Volume, unknown>,
  volume: Volume,
): Promise<Kept<Volume, unknown>> => vault.keep(method, volume);

const targets: disasters.Targets = ['worker-1'];
const names: disasters.Names = ['shop_web'];
const cut: disasters.CutOptions = { from: 'manager-1', direction: 'outgoing' };
const slow: disasters.SlowOptions = { delay: seconds(0.1), loss: 0.1, rate: 100_000 };
const fill: disasters.FillOptions = { part: 'all', leave: 4096 };
const stop: disasters.StopOptions = { grace: seconds(5) };
const corrupt: disasters.CorruptOptions = { files: '/var/lib/docker/swarm/raft/*', at: -16, bytes: 8 };
const truncate: disasters.TruncateOptions = { files: ['/var/lib/docker/swarm/state.json'], to: '50%' };
const server = (swarm: Swarm): disasters.PasswordServer => new Shop(swarm).database;

async function expire(swarm: Swarm): Promise<Reversible<Swarm>> {
  const authority: disasters.CertificateAuthority = await disasters.takeOverAuthority(swarm);
  const options: disasters.ExpireOptions = { authority, ago: minutes(60) };
  return disasters.expireCertificates(swarm, targets, options);
}

/** The failure is over when it is undone. */
async function undone(failure: Reversible<Swarm>): Promise<Aftermath<Swarm>> {
  await failure.undo();
  const proof: readonly ProofRow[] = failure.proof.filter(({ before, after }) => before !== after);
  return { proof, survivors: failure.survivors };
}

const nothing = async (): Promise<void> => undefined;
const labels: recoveries.NodeLabels = { 'manager-1': { shop: 'here' } };
const replace: recoveries.ReplaceOptions = { moveLabels: false };
const force: recoveries.ForceOptions = { on: 'manager-1' };
const volumes: recoveries.VolumeSwitch = { from: 'shop_uploads', to: 'shop_uploads_restored' };
const reset = (swarm: Swarm): recoveries.PasswordReset => ({
  ...new Shop(swarm).database,
  role: 'shop',
  file: '/run/secrets/shop_password',
});

export const lostWorker = survived(
  'lost worker',
  ({ swarm }) => disasters.destroyNodes(swarm, targets),
  async (swarm) => recoveries.relabel(swarm, await recoveries.replaceLostNodes(swarm, replace)),
);
export const lostQuorum = survived(
  'lost quorum',
  ({ swarm }) => disasters.destroyNodes(swarm, ['manager-2', 'manager-3']),
  async (swarm) => {
    const attempt: recoveries.Attempt = await recoveries.attemptInVain(
      'join a manager',
      () => swarm.join({ managers: 1 }),
      nothing,
    );
    const forced = await recoveries.forceNewCluster(swarm, force);
    await recoveries.migrateManagers(forced, ['manager-2', 'manager-3']);
    return checks.attemptFailed(attempt, /no leader/);
  },
);
export const cutOff = survived(
  'cut off',
  ({ swarm }) => disasters.cutNetwork(swarm, targets, cut),
  async (swarm) => {
    const nodes: readonly Node[] = swarm.workers;
    await recoveries.fenceNodes(nodes);
    await recoveries.reconnectNodes(swarm, nodes, { limit: seconds(60) });
    for (const node of nodes) await recoveries.rejoinNode(swarm, node);
    await recoveries.relabel(swarm, labels);
  },
);
export const lostPassword = survived(
  'lost password',
  ({ swarm }) => disasters.changePassword(server(swarm), 'shop'),
  (swarm) => recoveries.resetPassword(reset(swarm)),
);
export const lostVolume = survived(
  'lost volume',
  ({ swarm }) => disasters.removeVolumes(swarm, 'worker-1', 'shop_uploads'),
  (swarm) => recoveries.switchVolume(swarm, 'shop_web', volumes),
);

/** What can happen one after the other, and is undone or needs no repair. */
const failures: readonly ((swarm: Swarm) => Promise<Aftermath<Swarm>>)[] = [
  async (swarm) => undone(await disasters.changeAddresses(swarm, targets)),
  async (swarm) => undone(await expire(swarm)),
  async (swarm) => undone(await disasters.fillDisk(swarm, targets, fill)),
  async (swarm) => undone(await disasters.corruptFiles(swarm, 'worker-1', corrupt)),
  async (swarm) => undone(await disasters.truncateFiles(swarm, 'worker-1', truncate)),
  async (swarm) => undone(await disasters.slowNetwork(swarm, targets, slow)),
  async (swarm) => undone(await disasters.demoteManagers(swarm, 'manager-3')),
  async (swarm) => undone(await disasters.drainNodes(swarm, targets)),
  async (swarm) => undone(await disasters.freezeNodes(swarm, targets)),
  async (swarm) => undone(await disasters.stopNodes(swarm, targets, stop)),
  async (swarm) =>
    undone(
      disasters.combine(
        await disasters.killNodes(swarm, 'manager-2'),
        await disasters.killNodes(swarm, targets),
      ),
    ),
  (swarm) => disasters.removeConfigs(swarm, names),
  (swarm) => disasters.removeSecrets(swarm, names),
  (swarm) => disasters.removeServices(swarm, names),
  (swarm) => disasters.removeStack(swarm, 'shop'),
  (swarm) => disasters.rotateAuthority(swarm),
  (swarm) => disasters.rotateJoinTokens(swarm),
  (swarm) => disasters.rotateUnlockKey(swarm),
  (swarm) => disasters.pruneVolumes(swarm, 'worker-1'),
];
export const everyFailure = failures.map((failure, index) =>
  survived(`failure ${index}`, ({ swarm }) => failure(swarm), nothing),
);

/** Without a copy of the swarm's state. */
export async function rebuild(site: Site, kept: { readonly uploads: Kept<Volume, unknown> }): Promise<Swarm> {
  const empty = await Swarm.start(site, { managers: 1, workers: 0 });
  const sources: recoveries.DeclaredSources<string> = {
    topology: { managers: empty.managers.length, workers: 0 },
    labels,
    stacks: [],
    secrets: 'sealed',
    volumes: [{ name: 'shop_uploads', on: 'manager-1', kept: kept.uploads }],
  };
  return recoveries.rebuildFromSources(site, sources);
}
