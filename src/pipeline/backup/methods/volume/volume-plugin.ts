// A volume of a plugin with snapshots: the archive is made from a snapshot, so that services that have to be stopped for a consistent
// backup are stopped only while the snapshot is made, and not while the data is transferred.
import { randomBytes } from 'node:crypto';
import type { Downtime } from '../../../../model/method.ts';
import { seconds } from '../../../../support/clock.ts';
import { finding } from '../../../../support/errors.ts';
import { step } from '../../../../support/trace.ts';
import { withCleanup } from '../../../../support/with-cleanup.ts';
import { REMOVE_LIMIT, removeVolume } from '../../../../lab/containers/empty-volume.ts';
import { refuseRunningDatabase } from './running-database.ts';
import { withVolumeUnused } from '../../../../lab/containers/stop-services.ts';
import { inspectVolume, type Volume, type VolumeMethod } from '../../../../lab/containers/volume.ts';
import { defineVolumeMethod } from './define-volume-method.ts';
import { archiveVolume, extractArchive, TAR_LIMITS } from './volume-archive.ts';

export interface VolumePluginOptions {
  /** Stops every service that uses the volume until the snapshot is made, as in `dockerCp`. Default false. */
  readonly whileStopped?: boolean;
  /** Name of the plugin that must have the volume, e.g. `swarm-drill/snapshots:latest`. Default: the one that has it. */
  readonly driver?: string;
}

const SNAPSHOT_LEFT = 'snapshot-left';

/**
 * Archives a snapshot of a volume. The volume's driver is a plugin that takes the option `snapshot-of` when a volume is created;
 * a restore creates the volume with the same driver.
 *
 * If swarm-drill is killed, remove the snapshot yourself. Its name is like `shop_uploads-snapshot-…`.
 */
export const volumePlugin = ({ whileStopped = false, driver }: VolumePluginOptions = {}): VolumeMethod =>
  defineVolumeMethod({
    name: whileStopped ? 'volume plugin, while stopped' : 'volume plugin',
    limits: [
      { sentence: 'the plugin itself: it is installed on each node, and is not in the swarm state' },
      ...TAR_LIMITS,
      ...(whileStopped
        ? []
        : [
            {
              sentence:
                'consistency between files: if the plugin makes its snapshot by copying the live volume, files that change during the copy may not match each other',
            },
          ]),
    ],

    // Before the volume is inspected, which fails without its plugin.
    async preflight(volume) {
      if (driver !== undefined) await requireEnabledPlugin(volume, driver);
    },

    async backup(volume, artifact, { inspection, copying }) {
      const snapshot = { ...volume, name: `${volume.name}-snapshot-${randomBytes(4).toString('hex')}` };
      const pluginDriver = driver ?? inspection.Driver;
      requireDriver(
        volume,
        inspection.Driver,
        pluginDriver,
        inspection.Driver === 'local'
          ? "In the drill's code, create the volume with a plugin that takes snapshots as its driver. Or choose another backup method, such as `methods.volumeArchive()`."
          : `The drill's code asks for that driver, with the option \`driver\` of \`methods.volumePlugin()\`. If "${inspection.Driver}" also takes snapshots, remove the option. Otherwise, choose another backup method.`,
      );
      const take = async (): Promise<void> => {
        // Here, because no server uses the snapshot: it would be accepted, although a plugin may copy file by file.
        await refuseRunningDatabase(volume);
        await takeSnapshot(volume, snapshot.name, pluginDriver);
      };
      const downtimes = await withCleanup<readonly Downtime[]>(
        async () => {
          const took = await step('take a snapshot', async () =>
            whileStopped ? withVolumeUnused(volume, take) : (await take(), []),
          );
          await copying(snapshot, () => archiveVolume(snapshot, artifact));
          return took;
        },
        () => step('remove the snapshot', () => removeVolume(snapshot, SNAPSHOT_LEFT)),
        { code: SNAPSHOT_LEFT, limit: seconds(2 * REMOVE_LIMIT) },
      );
      return { stopped: downtimes };
    },

    async restore(artifact, volume, filling) {
      const recorded = artifact.metadata;
      const pluginDriver = driver ?? recorded.driver;
      await requireEnabledPlugin(volume, pluginDriver);
      const existing = await inspectVolume(volume);
      if (existing)
        requireDriver(
          volume,
          existing.Driver,
          pluginDriver,
          "A volume with this name already exists. In the drill's code, pass another volume name to `restoreInto`. Or remove the existing volume before the restore, which deletes its data.",
        );
      // Options belong to the driver that took them.
      const options = pluginDriver === recorded.driver ? recorded.options : {};
      await filling(() => extractArchive(artifact, volume), { driver: pluginDriver, options });
    },
  });

/** @throws DrillError `no-plugin` */
async function requireEnabledPlugin({ node }: Volume, driver: string): Promise<void> {
  const plugins = await node.engine.plugins.list();
  const plugin = plugins.find(({ Name }) => Name === driver);
  if (plugin?.Enabled) return;
  throw finding(`volume plugin ${driver}: ${plugin ? 'disabled' : 'missing'} on ${node.name}`, {
    code: 'no-plugin',
    node: node.name,
    hint: plugin
      ? `Find out why the plugin is disabled, then run \`docker plugin enable ${driver}\` on that node.`
      : 'Install the plugin on that node first: restoring a swarm does not restore its plugins.',
  });
}

/** @throws DrillError `other-driver` */
function requireDriver({ node, name }: Volume, actual: string, expected: string, hint: string): void {
  if (actual === expected && actual !== 'local') return;
  const wanted = expected === 'local' ? 'a volume plugin that takes snapshots' : `the driver "${expected}"`;
  throw finding(
    `volume ${name} on ${node.name} has the driver "${actual}", but the backup method needs ${wanted}`,
    {
      code: 'other-driver',
      node: node.name,
      hint,
    },
  );
}

async function takeSnapshot({ node, name }: Volume, snapshot: string, driver: string): Promise<void> {
  await node.engine.volumes
    .create({ Name: snapshot, Driver: driver, DriverOpts: { 'snapshot-of': name } })
    .catch((cause: unknown) => {
      throw finding(`volume ${name}: the plugin could not take a snapshot`, {
        code: 'snapshot-failed',
        node: node.name,
        hint: 'Check that the node has enough free disk space for a copy of the volume. If the copy takes longer than two minutes, Docker stops waiting for the plugin. In that case, move the volume to a copy-on-write file system (btrfs, XFS), where a copy is faster.',
        cause,
      });
    });
}
