// The volume backup companion: a container that stops the services with its label, archives the volume and starts them again. It is
// offen/docker-volume-backup (v2) where that can be pulled, and elsewhere a stand-in that reads the same environment.
import { Readable } from 'node:stream';
import type { ContainerSummary, ServiceInspection } from '../../../../lab/engine/api.ts';
import type { Engine } from '../../../../lab/engine/engine.ts';
import { outputOf } from '../../../../lab/engine/process.ts';
import { createTool, stopOnAbort } from '../../../../lab/tool-container.ts';
import type { ArtifactWriter } from '../../../../model/method.ts';
import { monotonic, seconds } from '../../../../support/clock.ts';
import { finding } from '../../../../support/errors.ts';
import { eachEntry } from '../../../../support/program/tar-entries.ts';
import { currentSignal, step } from '../../../../support/trace.ts';
import { withCleanup } from '../../../../support/with-cleanup.ts';
import {
  findChangedServices,
  recordServices,
  withServicesResumed,
  type RecordedService,
} from '../../../../lab/containers/replicas.ts';
import { listVolumeUsers, type Volume, type VolumeMethod } from '../../../../lab/containers/volume.ts';
import { defineVolumeMethod, NO_FLAGS, NO_SOCKETS, PLAIN_FILES } from './define-volume-method.ts';
import { extractTar } from './volume-archive.ts';
import { verifyWholeTar } from '../../../../support/program/whole-tar.ts';

const FILE = 'volume.tar.zst';
/** Where the companion mounts the volume; the names in its tar begin with it. */
const SOURCE = '/backup/data';
const ARCHIVE = '/archive';
const TAR = 'volume.tar';
const LABEL_NAME = 'docker-volume-backup.stop-during-backup';
/** In a stack: `deploy: { labels: ['docker-volume-backup.stop-during-backup=true'] }`. */
const STOP_LABEL = `${LABEL_NAME}=true`;
/** The engine gives it to each container of a service, with the service's id. */
const SERVICE_LABEL = 'com.docker.swarm.service.id';

/** https://offen.github.io/docker-volume-backup/reference/ */
const ENVIRONMENT = {
  BACKUP_FILENAME: TAR,
  // The vault compresses and encrypts the tar.
  BACKUP_COMPRESSION: 'none',
  BACKUP_STOP_DURING_BACKUP_LABEL: 'true',
};

/**
 * Backs a volume up with offen/docker-volume-backup, which stops the services that carry its label.
 *
 * It stops every service and container with the label, even those that don't use the volume. Put a service's label
 * under `deploy.labels`: under `labels` it marks the task's container, which Swarm would replace. The backup fails if a
 * labelled service is global or has exited. If the sidecar is killed, the method starts the services again and reports
 * that. The node needs disk space for the archive.
 *
 * If the image can't be pulled, the lab uses a substitute that loses the same metadata. The substitute has no
 * schedules, zstd, encryption or remote storage, and refuses to run if a task's container has the label.
 */
export const volumeCompanion = (): VolumeMethod =>
  defineVolumeMethod({
    name: 'volume companion',
    limits: [
      ...PLAIN_FILES,
      { sentence: 'fractions of a second in file times: they are rounded', loses: ['mtime below a second'] },
      NO_SOCKETS,
      NO_FLAGS,
      {
        sentence:
          'consistency between files, if a service keeps writing during the backup because it has no stop-during-backup label',
      },
    ],

    async backup(volume, artifact, { copying }) {
      const labelled = await findLabelledServices(volume);
      const services = await recordServices(
        volume.swarm,
        labelled.map(({ Spec }) => Spec.Name),
      );
      refuseEnded(labelled, services);
      let downtime = 0;
      const willStop = ({ Labels }: ContainerSummary): boolean =>
        Labels[LABEL_NAME] === 'true' || services.some(({ id }) => id === Labels[SERVICE_LABEL]);
      const copy = async (): Promise<void> => {
        downtime = await runCompanion(volume, services, artifact);
      };
      await withServicesResumed(volume.swarm, services, () => copying(volume, copy, willStop));
      return { stopped: services.map(({ name }) => ({ what: `service ${name}`, seconds: downtime })) };
    },

    // Extracted at the path that is in the tar, not stripped of it: only then does the root directory come back, too.
    restore: (artifact, volume, filling) =>
      filling(() => extractTar(artifact, FILE, volume, SOURCE, ['--directory=/', '--numeric-owner'])),
  });

/**
 * Returns the services that the companion will stop: all with the label, also those that use other volumes.
 * @throws DrillError `companion-not-on-manager`
 */
async function findLabelledServices(volume: Volume): Promise<ServiceInspection[]> {
  const { swarm, node } = volume;
  const { engine } = await swarm.manager();
  const services = await engine.services.list({ filters: { label: [STOP_LABEL] } });
  const { Swarm } = await node.engine.info();
  if (Swarm.ControlAvailable) return services;
  // Its containers, because a template in a service's mount may name the volume.
  const users = (await listVolumeUsers(volume)).filter(({ State }) => State === 'running');
  const unstoppable = services
    .filter(({ ID }) => users.some(({ Labels }) => Labels[SERVICE_LABEL] === ID))
    .map(({ Spec }) => Spec.Name);
  if (unstoppable.length === 0) return [];
  throw finding(
    `the backup sidecar cannot stop ${unstoppable.join(', ')}, because the sidecar runs on ${node.name}, which is not a manager`,
    {
      code: 'companion-not-on-manager',
      node: node.name,
      hint: `The sidecar runs on the node that has the volume. In the drill's code, place ${unstoppable.join(', ')} and the volume on a manager node. Or remove the label ${LABEL_NAME} from the service, so that the backup does not stop the service.`,
    },
  );
}

/** The companion stops and starts everything that has the label, also what has ended and would run again. @throws DrillError `not-pausable` */
function refuseEnded(labelled: readonly ServiceInspection[], running: readonly RecordedService[]): void {
  const ended = labelled.find(
    ({ ID, Spec }) => Spec.Mode?.Replicated?.Replicas !== 0 && !running.some(({ id }) => id === ID),
  );
  if (ended)
    throw finding(
      `service ${ended.Spec.Name} has already finished, but the backup would run it a second time`,
      {
        code: 'not-pausable',
        hint: `Remove the label ${STOP_LABEL} from the service. The backup sidecar restarts every service that has this label.`,
      },
    );
}

/** Returns for how many seconds the companion ran, in which it stopped the services and started them again. */
async function runCompanion(
  volume: Volume,
  services: readonly RecordedService[],
  { put }: ArtifactWriter,
): Promise<number> {
  const { swarm, node, name } = volume;
  const { engine } = node;
  const id = await createTool(
    engine,
    {
      image: swarm.imageOf('companion'),
      argv: ['/usr/bin/backup'],
      env: ENVIRONMENT,
      volumes: { [name]: `${SOURCE}:ro`, '/var/run/docker.sock': '/var/run/docker.sock' },
    },
    { Volumes: { [ARCHIVE]: {} } },
  );
  const archive = async (): Promise<number> => {
    const began = monotonic();
    const result = await step('stop, archive and start with the backup sidecar', async () => {
      const running = await engine.containers.startAttached(id);
      stopOnAbort(engine, id, running, { grace: GRACE });
      return outputOf(running);
    });
    currentSignal().throwIfAborted();
    const stopped = await findChangedServices(swarm, services);
    if (result.exitCode !== 0 || stopped.length > 0)
      throw finding(
        `the backup sidecar exited with code ${result.exitCode}${stopped.length > 0 ? ` and left ${stopped.join(', ')} stopped` : ''}`,
        { code: 'companion-failed', node: node.name, output: `${result.stdout}\n${result.stderr}` },
      );
    const downtime = monotonic() - began;
    await readArchive(engine, id, (tar) => put(FILE, tar));
    return downtime;
  };
  return withCleanup(archive, () => engine.containers.remove(id), {
    code: 'helper-left',
    limit: seconds(30),
  });
}

/** Time for the companion to start the services that it stopped, when the drill is interrupted. */
const GRACE = seconds(30);

/** Reads the archive from the container: the engine wraps it in another tar. @throws DrillError `torn-archive` */
export async function readArchive(
  { containers }: Engine,
  id: string,
  put: (tar: Readable) => Promise<void>,
): Promise<void> {
  let found = false;
  await eachEntry(await containers.readArchive(id, `${ARCHIVE}/${TAR}`), (_, content) => {
    found = true;
    return put(verifyWholeTar(Readable.from(content, { objectMode: false }), "the backup sidecar's archive"));
  });
  if (!found)
    throw finding("the backup sidecar's archive: the engine returned nothing", { code: 'torn-archive' });
}
