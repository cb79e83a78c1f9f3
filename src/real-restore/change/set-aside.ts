// `--set-aside`: stops what runs, and keeps the user's data under other names. Each step is written down first, and none removes a file.
import { posix } from 'node:path';
import { containerName } from '../../containers/volume.ts';
import type { ContainerSummary } from '../../lab/engine/api.ts';
import { ignoreNotFound, isNotModified } from '../../lab/engine/errors.ts';
import { areProjects } from '../../own-backup/deploy/session.ts';
import { anonymousVolume } from '../../own-backup/places/lookup.ts';
import { utcNow } from '../../support/clock.ts';
import { sha256 } from '../../support/sha256.ts';
import { step } from '../../support/trace.ts';
import { stampOf } from '../../swarm-backup/intent-log.ts';
import { serviceOf } from '../../swarm/service/containers.ts';
import type { Helper } from '../machine/helper.ts';
import { lookInto } from '../machine/look.ts';
import type { Machine } from '../machine/machine.ts';
import type { Aside, Kept, Stopped } from '../machine/record.ts';
import { createFor, hasPath, runScript } from '../machine/run-script.ts';
import { type Job } from '../plan/job.ts';
import { describePlace, type Place } from '../plan/places.ts';
import { isDefined, type SeenMachine } from '../plan/survey.ts';
import { earlyServices } from '../../own-backup/restore/early-services.ts';
import { isAlive } from '../../own-backup/deploy/containers.ts';

const NOTHING: Aside = { kept: [], stopped: [], image: '', isDone: false };

const writeAside = (helper: Helper, change: Partial<Aside>): Promise<void> =>
  helper.write({ aside: { ...(helper.record.aside ?? NOTHING), ...change } });

/** Goes on where a killed run has stopped. */
export async function beginAside(helper: Helper): Promise<void> {
  const { aside, earlier } = helper.record;
  if (aside?.isDone) await helper.write({ aside: undefined, earlier: [...earlier, ...aside.kept] });
  // The way back needs it.
  const image = await helper.machine.images.shell();
  await helper.machine.images.leave(image);
  await writeAside(helper, { image });
}

/** The tasks of a stack are only written down here: they end with their services. */
export async function stopContainers(
  job: Job,
  helper: Helper,
  { machine, containers }: SeenMachine,
): Promise<void> {
  const known = helper.record.aside?.stopped ?? [];
  const others = containers.filter(
    (one) => !known.some(({ id }) => id === one.Id) && (areProjects(job) || isAlive(one)),
  );
  const stopped = [...known, ...(await Promise.all(others.map((one) => describeStopped(job, machine, one))))];
  await writeAside(helper, { stopped });
  if (!areProjects(job)) {
    // Swarm removes the unnamed volumes of a task, unless another container has them.
    for (const volume of stopped.flatMap(({ unnamed }) => Object.values(unnamed)))
      await createFor(machine, { text: '', reads: { '/held': volume } });
    return;
  }
  const { stop, remove } = machine.engine.containers;
  const isServer = (one: ContainerSummary): boolean => earlyServices(job).has(serviceOf(one));
  for (const group of [containers.filter((one) => !isServer(one)), containers.filter(isServer)])
    await Promise.all(
      group.map(({ Id }) =>
        ignoreNotFound(stop(Id)).catch((error: unknown) => {
          if (!isNotModified(error)) throw error;
        }),
      ),
    );
  // Under another name, Compose would still take them for its own.
  for (const one of containers)
    if (isDefined(one, job)) await ignoreNotFound(remove(one.Id, { keepVolumes: true }));
}

async function describeStopped(job: Job, machine: Machine, container: ContainerSummary): Promise<Stopped> {
  const service = isDefined(container, job) ? serviceOf(container) : '';
  const unnamed: Record<string, string> = {};
  for (const { Name = '', Destination } of service === '' ? [] : container.Mounts) {
    // An earlier restore may have given it a name that the compose file lacks.
    const isUnnamed = /^[\da-f]{64}$/.test(Name) || Name === anonymousVolume(service, Destination);
    // A server may write its file only when it shuts down.
    if (isUnnamed && (isAlive(container) || (await lookInto(machine, Name, {}))?.hasData))
      unnamed[Destination] = Name;
  }
  return { id: container.Id, name: containerName(container), service, ran: isAlive(container), unnamed };
}

const COMPARE =
  'tar --create --numeric-owner --directory=/from . | tar --compare --numeric-owner --directory=/to';
const COPY = `cp --archive /from/. /to/; ${COMPARE}; sync --file-system /to`;

/** A link leads to the disk that the data belongs on, and a mount point can't be renamed. */
const CAN_RENAME =
  'cd /parent; if mountpoint --quiet -- "$1" || { [ -L "$1" ] && [ "$2" = folder ]; }; then echo no; fi';

/** Renames a folder. Docker can't rename a volume: it is copied and compared, and stays as it is here. */
export async function keepData(helper: Helper, places: readonly Place[]): Promise<void> {
  const { machine } = helper;
  const kept = await settleUnfinished(helper);
  for (const place of places)
    await step(`set ${describePlace(place)} aside`, async () => {
      const { source } = place;
      const copy = kept.findLast((one) => one.source === source && !one.to.startsWith('/'));
      if (copy && (await isEqual(machine, copy))) return;
      const to = await nameAside(machine, place);
      await writeAside(helper, { kept: [...kept, { source, to, isDone: false }] });
      await (to.startsWith('/')
        ? rename(machine, source, to)
        : runScript(machine, {
            purpose: `copy ${source}`,
            text: COPY,
            reads: { '/from': source },
            writes: { '/to': to },
          }));
      kept.push({ source, to, isDone: true });
      await writeAside(helper, { kept: [...kept] });
    });
}

/** Returns what is set aside for certain. A copy that was never compared goes: its source is untouched. */
async function settleUnfinished(helper: Helper): Promise<Kept[]> {
  const { machine, record } = helper;
  const kept: Kept[] = [];
  for (const one of record.aside?.kept ?? []) {
    const isPath = one.to.startsWith('/');
    if (one.isDone || (isPath && (await hasPath(machine, one.to)))) kept.push({ ...one, isDone: true });
    else if (!isPath) await ignoreNotFound(machine.engine.volumes.remove(one.to));
  }
  await writeAside(helper, { kept: [...kept] });
  return kept;
}

const isEqual = (machine: Machine, { source, to }: Kept): Promise<boolean> =>
  runScript(machine, {
    purpose: `compare ${source}`,
    text: COMPARE,
    reads: { '/from': source, '/to': to },
  }).then(
    () => true,
    () => false,
  );

async function nameAside(machine: Machine, { source, isFile }: Place): Promise<string> {
  const name = `${source}.aside-${stampOf(utcNow())}`;
  if (!source.startsWith('/')) return name;
  const objection = await runScript(machine, {
    purpose: `look at ${source}`,
    text: CAN_RENAME,
    args: [posix.basename(source), isFile ? 'file' : 'folder'],
    reads: { '/parent': posix.dirname(source) },
  });
  return objection === '' ? name : anonymousVolume(`${machine.subject}-${sha256(source).slice(0, 6)}`, name);
}

const rename = (machine: Machine, source: string, to: string): Promise<string> =>
  runScript(machine, {
    purpose: `rename ${source}`,
    text: 'cd /parent; [ ! -e "$2" ]; mv --no-target-directory -- "$1" "$2"; sync .',
    args: [posix.basename(source), posix.basename(to)],
    writes: { '/parent': posix.dirname(source) },
  });
