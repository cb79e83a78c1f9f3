// The order of every restore: of a drill file, of a TypeScript drill, and on a real machine.
// Most stacks have nothing that holds a service back: started at once, an application would set up an empty
// database, and the dump would then fail on it.
import type { ProofRow } from '../../model/disaster.ts';
import type { Seconds } from '../../support/clock.ts';
import { currentSignal, step, withSignal } from '../../support/trace.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { type ReadValue } from '../deploy/externals.ts';
import { orchestratorOf } from '../deploy/orchestrator.ts';
import { homeOf, type Session } from '../deploy/session.ts';
import type { LoadTarget } from '../../project/drill-file/load-target.ts';
import type { DumpTarget, FilesTarget } from '../../project/drill-file/targets.ts';
import type { MissingEntry } from '../locate/origins/missing-entries.ts';
import type { ProjectPath } from '../../project/mounts/project.ts';
import { type OnArtifact, type StoredTarget, withRecord } from '../locate/find-stored.ts';
import type { Unused } from '../locate/unused.ts';
import { deploymentOf } from '../deploy/deployment.ts';
import { listOwn, listStarted } from '../deploy/containers.ts';
import { putPart } from './bring-part.ts';
import { putDump } from './load-dumps.ts';
import { type Arrived, compareArrived, createDestination } from './files.ts';
import { fillServers, listLoadedTables } from './fill-servers.ts';
import { inspectArrived, putFiles } from './bring-files.ts';
import type { Artifacts, RestoredData, RestoredEntry } from './restored-data.ts';
import { withoutKnown } from './swarm/swarm-contents.ts';
import type { SwarmFile } from './swarm/file.ts';
import { isNeededEarly } from '../../project/drill-file/early-services.ts';
import { orAborted } from '../../support/abort.ts';
import type { FileWithCopy } from '../locate/copies/find-copies.ts';
import { inBackground } from '../../support/program/background.ts';
import type { FoundManifests } from '../locate/find-manifests.ts';

/** What a drill restores, found before any node starts. */
export interface FoundInStores {
  readonly stored: readonly StoredTarget[];
  readonly externals: readonly ReadValue[];
  /** Of production's swarm, if the drill names one. */
  readonly swarm: SwarmFile | undefined;
  /** Set if an earlier backup than the newest was asked for. */
  readonly at?: string | undefined;
  /** In an upgrade rehearsal, the directory of the runs with the old images. */
  readonly ordinaryRuns?: string | undefined;
  readonly ofProject: readonly ProjectPath[];
  /** Places that nothing brings back. */
  readonly missingEntries: readonly MissingEntry[];
  /** What the backup has beside what is restored. */
  readonly unused?: readonly Unused[];
  /** What production recorded before this backup. Set once the data is restored, and never in a job drill. */
  readonly manifests?: FoundManifests | undefined;
  /** Looks for copies of the compose files and their secrets. Undefined with a runbook, which names what people bring. */
  readonly findCopies?: (() => Promise<readonly FileWithCopy[]>) | undefined;
  /** What comes with the project and may be another in a clone, one sentence each. */
  readonly remarks: readonly string[];
}

/** Shows, before the restore, that the new swarm has nothing of production: what is there later can only be from the backup. */
export const proveLost = (session: Session, stored: readonly StoredTarget[]): Promise<ProofRow[]> =>
  Promise.all(
    stored.map(async (one) => {
      const { target } = one;
      const id = target.kind === 'files' ? target.source : target.service.fullName;
      const node = homeOf(session, target.services);
      const isThere =
        target.kind === 'files' ? await hasFiles(session, one, id) : await hasService(session, id);
      const { hasNodes, words } = orchestratorOf(session);
      const empty = hasNodes ? `${node.name}, a new node` : words.machines;
      const after = isThere ? 'in production' : `not on ${empty}`;
      return { what: target.name, id, before: 'in production', after };
    }),
  );

const hasService = async (session: Session, name: string): Promise<boolean> =>
  orchestratorOf(session).creates === 'containers'
    ? (await listOwn(homeOf(session, [name]).engine, name)).length > 0
    : (await listStarted(session.swarm)).has(name);

/** A new node has some directories, such as `/etc`: what counts is whether it has the files of the backup. */
async function hasFiles(
  session: Session,
  { target, item, mounted }: StoredTarget,
  source: string,
): Promise<boolean> {
  if (mounted)
    return homeOf(session, target.services)
      .exec(['test', '-e', source])
      .then(
        () => true,
        () => false,
      );
  if (!source.startsWith('/')) {
    const volumes = await homeOf(session, target.services).engine.volumes.list();
    return volumes.some(({ Name }) => Name === source);
  }
  const look = ['sh', '-c', 'mkdir -p "$0" && ls -A "$0/"', source];
  if ((await homeOf(session, target.services).exec(look)) === '') return false;
  const directory = await createDestination(session, target.services, source);
  const { compared, differences } = await compareArrived(directory, item.entries);
  return compared > 0 && differences.length === 0;
}

export interface RestoreOptions {
  readonly onArtifact: OnArtifact;
  /** What a TypeScript drill restores in addition to the stored backup. */
  readonly artifacts?: Artifacts;
  /** Whether `onArtifact` gets the digests of files. Default true. */
  readonly hasDigests?: boolean;
  /** Whether SQLite files get an integrity check before the services start. A job drill compares their rows instead. Default true. */
  readonly checksAtRest?: boolean | undefined;
  /** How long database servers may take to start. */
  readonly limit: Seconds;
  /** Restores and compares the files of an entry. Default: `putFiles`, which needs an empty directory. */
  readonly restoreFiles?: (one: StoredTarget<FilesTarget>) => Promise<Arrived>;
  /** Is awaited before the first service starts. @param unfilled volumes and folders that no server needs, and that may not be filled yet */
  readonly beforeServers?: (unfilled: readonly string[]) => Promise<unknown>;
}

export const startOthers = (session: Session, limit: Seconds): Promise<void> =>
  step('start the remaining services', () => deploymentOf(session).release(limit));

/**
 * 1. Restores tonight's parts.
 * 2. Creates what the files call external, and deploys them with every service held back; meanwhile fills volumes and directories.
 * 3. Brings back the data of the servers, which run afterwards. They wait only for the files that they can see.
 */
export async function restoreData(
  session: Session,
  { stored, externals, swarm }: Pick<FoundInStores, 'stored' | 'externals' | 'swarm'>,
  {
    onArtifact,
    artifacts = { volumes: [], servers: [] },
    hasDigests = true,
    checksAtRest = true,
    limit,
    restoreFiles = (one) => putFiles(session, one),
    beforeServers,
  }: RestoreOptions,
): Promise<RestoredData> {
  const entries = new Map<string, RestoredEntry>();
  const servers: StoredTarget<DumpTarget>[] = [];
  const loads: StoredTarget<LoadTarget>[] = [];
  const filling = new Map<string, Promise<void>>();
  const inspect = async (one: StoredTarget<FilesTarget>, arrived: Arrived): Promise<RestoredEntry> =>
    checksAtRest ? inspectArrived(session, one, arrived) : { ...arrived, kind: 'files' };
  // Alone: the time of a whole restore is estimated from theirs.
  for (const one of stored) {
    const { target, part } = one;
    if (!part || target.kind !== 'files') continue;
    const arrived = await step(`restore a part of ${target.name}`, () =>
      putPart(session, { ...one, target }, { part, onArtifact }),
    );
    entries.set(target.name, await inspect({ ...one, target }, arrived));
  }
  const targets = stored.map(({ target }) => target);
  const loadsBeside = (source: string): boolean =>
    targets.some((one) => one.kind === 'dump' && !one.file) &&
    !isNeededEarly(source, session.stacks, targets);
  // A database that is a file may be in a volume whose other files are restored, too: it comes after them.
  const isFile = ({ target }: StoredTarget): boolean => target.kind === 'dump';
  for (const found of stored
    .filter(({ part }) => !part)
    .toSorted((a, b) => Number(isFile(a)) - Number(isFile(b)))) {
    const one = withRecord(found, onArtifact, { hasDigest: hasDigests });
    const { target, item } = one;
    const { name } = target;
    if (target.kind === 'files')
      filling.set(
        target.source,
        step(
          `restore ${name}`,
          async () => {
            const put = () => restoreFiles({ ...one, target });
            const arrived = await (loadsBeside(target.source) ? inBackground(put) : put());
            entries.set(name, await inspect({ ...one, target }, arrived));
          },
          { target: name },
        ),
      );
    else if (target.kind === 'load') loads.push({ ...one, target });
    else if (target.file) {
      const { file } = target;
      const before = filling.get(file.volume);
      filling.set(
        file.volume,
        step(
          `restore ${name}`,
          async () => {
            await before;
            entries.set(name, { ...(await putDump(session, target, file, item)), kind: 'dump' });
          },
          { target: name },
        ),
      );
    } else servers.push({ ...one, target });
  }
  const deployment = deploymentOf(session);
  const lacking = withoutKnown(session.stacks, swarm?.manifest.objects);
  const deploying = step(orchestratorOf(session).words.deploy, () => deployment.deploy(externals, lacking));
  const unfilled = [...filling.keys()].filter(
    (source) => artifacts.servers.length === 0 && !isNeededEarly(source, session.stacks, targets),
  );
  const awaited = [...filling].flatMap(([source, filled]) => (unfilled.includes(source) ? [] : filled));
  const failed = new AbortController();
  const loading = withSignal(AbortSignal.any([currentSignal(), failed.signal]), async () => {
    await orAborted(currentSignal(), () => Promise.all([deploying, ...awaited]));
    // After the deployment: a method may create its volume again.
    await Promise.all(artifacts.volumes.map(({ name, restore }) => step(`restore ${name}`, restore)));
    await beforeServers?.(unfilled);
    return fillServers(session, { dumps: servers, loads, artifacts: artifacts.servers }, limit);
  });
  // If both fail, the reason is that of the files each night, whichever is faster.
  const ended = Promise.allSettled([loading]);
  const [differences] = await Promise.all([deploying, ...filling.values()]).catch(async (error: unknown) => {
    failed.abort(error);
    await ended;
    throw error;
  });
  const { entries: ofServers, started } = await loading;
  return {
    entries: new Map([...entries, ...ofServers]),
    tables: await listLoadedTables(session, started),
    differences: [...differences, ...startedEarly(started, session)],
  };
}

/** Compose starts what a server depends on before it, and so before its dump is there. */
const startedEarly = (servers: readonly ServiceFacts[], { leftOut }: Session): string[] =>
  [...new Set(servers)].flatMap(({ name, inProject }) =>
    (inProject?.startsAfter ?? [])
      .filter(({ fullName }) => !leftOut.has(fullName) && !servers.some((one) => one.fullName === fullName))
      .map(
        (other) =>
          `${other.name}: starts before the backup of ${name} is loaded, since ${name} depends on it`,
      ),
  );
