// Whether the services can use the files that came back. The drill looks as root, who may do anything; a job that copies without owners
// leaves files of root.
import type { ServiceContainer } from '../baseline/volumes/service-containers.ts';
import {
  readProcessUser,
  readVolumeFacts,
  readWorkerUsers,
  type VolumeFacts,
} from '../baseline/volumes/volume-facts.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import type { Check, Observation } from '../../../model/check.ts';
import { type Listed, notChecked, observed, unproven } from '../../../model/observation.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { asWritten } from '../../../project/compose/names.ts';
import { runsSql } from '../../../databases/recognise.ts';
import { servicesOf, type Session } from '../../deploy/session.ts';
import { listOfService } from '../../../lab/swarm/service/containers.ts';
import { readPast } from '../application/findings.ts';
import { awaitStarted } from './application.ts';
import { type CheckContext, remembering, type RestoredStacks } from './restored.ts';
import { describePass, DOES_NOT_PROVE, found, NAME } from './wording/file-access.ts';

/** One user of a service, with a volume or a folder of the node. */
interface Use {
  readonly service: ServiceFacts;
  readonly container: Pick<ServiceContainer, 'node' | 'inspection'>;
  /** Full name of the volume, or the path. */
  readonly source: string;
  readonly mayWrite: boolean;
  /** User, group and further groups; undefined for root, and if it is not known. */
  readonly user: readonly string[] | undefined;
  /** Whether root has started this user's processes. Root may be the one that opens the files, as nginx does with its certificates. */
  readonly isWorker: boolean;
}

export function filesCanBeUsed(restored: RestoredStacks, context: CheckContext): Check[] {
  const { session, targets, runbook, drill } = restored;
  const filled = targets.flatMap((one) => (one.kind === 'files' && !one.forRunbook ? one : []));
  // A database that can't use its files does not start. It may mount those of an application for other reasons.
  const services = servicesOf(session).filter(
    (one) =>
      !runsSql(one) &&
      (runbook
        ? one.mounts.some(({ kind }) => kind === 'volume')
        : filled.some((target) => target.services.includes(one.fullName))),
  );
  if (services.length === 0) return [];
  const isRestored = ({ source }: Use): boolean =>
    runbook ? !source.startsWith('/') : filled.some((one) => one.source === source);
  return [
    {
      kind: 'file-access',
      name: NAME,
      required: true,
      doesNotProve: DOES_NOT_PROVE,
      covers: [],
      async observe() {
        // A job drill compares each owner and mode with its baseline, and has no `accept`.
        const isJob = drill.backup !== undefined;
        // An entry point runs as root, and may still be changing the owners.
        if (!isJob) await awaitStarted(restored, context);
        const all = await Promise.all(services.map((one) => listUses(session, one, { withWorkers: !isJob })));
        const uses = all.flat().filter(isRestored);
        if (uses.length === 0) return notChecked(found('file-access-no-service-started'));
        const places = [...Map.groupBy(uses, ({ source }) => source)].filter(([, own]) => canBeDenied(own));
        if (places.length === 0) return notChecked(found('file-access-services-are-root'));
        const seen = await Promise.all(places.map(([source, own]) => judgePlace(restored, source, own)));
        const judged = seen.filter((one) => one !== undefined);
        if (judged.length === 0) return notChecked(found('file-access-nothing-to-test'));
        const objections = judged.flat();
        if (isJob) return summarise(objections, judged.length);
        const past = await readPast('/access', remembering(restored, context));
        const doubts = objections
          .filter(({ is }) => is === 'doubt')
          .map((one) => ({ ...one, thing: thingOf(one.subject), number: 1 }));
        const things = places.map(([source]) => thingOf(asWritten(source, session.stacks)));
        const ofDoubts = await past.conclude({
          findings: doubts.map(past.settle),
          usual: {},
          sound: things.filter((thing) => !doubts.some((one) => one.thing === thing)),
          compared: judged.length,
          detail: describePass(judged.length),
        });
        const hasOnlyDoubts = doubts.length > 0 && !objections.some(({ is }) => is === 'fault');
        return hasOnlyDoubts ? ofDoubts : summarise(objections, judged.length);
      },
    },
  ];
}

const thingOf = (volume = ''): string => `${volume}:access`;

/** Root is never denied, and it is enough that one service can read, and one can write. */
function canBeDenied(uses: readonly Use[]): boolean {
  const writers = uses.filter(({ mayWrite }) => mayWrite);
  return (writers.length > 0 ? writers : uses).every(({ user }) => user !== undefined);
}

async function listUses(
  { swarm }: Session,
  service: ServiceFacts,
  { withWorkers }: { readonly withWorkers: boolean },
): Promise<Use[]> {
  for (const node of swarm.nodes) {
    // One that can't write may have ended for that reason.
    const all = await listOfService(node.engine, service.fullName);
    const newest = all.find(({ State }) => State === 'running') ?? all[0];
    const inspection = newest && (await ignoreNotFound(node.engine.containers.inspect(newest.Id)));
    if (!inspection) continue;
    const container = { node, inspection };
    const [uid = '', gid = '0'] = (inspection.Config.User ?? '').split(':');
    const configured = /^\d+:\d+$/.test(`${uid}:${gid}`) ? [uid, gid] : undefined;
    const user = inspection.State.Running
      ? await readProcessUser(container).catch(() => configured)
      : configured;
    const isRoot = user?.[0] === '0';
    const started = isRoot && withWorkers && inspection.State.Running ? await readWorkerUsers(container) : [];
    const workers = started.filter(([id]) => id !== '0');
    const isWorker = workers.length > 0;
    return (isWorker ? workers : [isRoot ? undefined : user]).flatMap((one) =>
      inspection.Mounts.map(({ Name, Source, RW }) => ({
        service,
        container,
        source: Name || Source,
        mayWrite: RW,
        user: one,
        isWorker,
      })),
    );
  }
  return [];
}

/** A `remark` is about only some of the files. With a `doubt`, the service may only read them. */
type Objection = Listed;

/** Where one service writes and another one reads, it is enough that one can. @returns undefined if nothing could have been denied */
async function judgePlace(
  { session, targets, data }: RestoredStacks,
  source: string,
  uses: readonly Use[],
): Promise<Objection[] | undefined> {
  const seen = await Promise.all(
    uses.map(async (use) => ({
      ...use,
      facts: use.user && (await readVolumeFacts(use.container, source, use.user)),
    })),
  );
  const subject = asWritten(source, session.stacks);
  const target = targets.find((one) => one.kind === 'files' && one.source === source);
  const { owners = {} } = data.entries.get(target?.name ?? '')?.counted.amounts ?? {};
  const byFrequency = Object.keys(owners).sort((a, b) => (owners[b] ?? 0) - (owners[a] ?? 0));
  const denial = ({ service, user = [] }: Use, facts: VolumeFacts) => {
    // The top directory may belong to the service, and all files in it to root.
    const owner = [...byFrequency, facts.owner].find((one) => one.split(':')[0] !== user[0]);
    return { subject, service: service.name, user: user.slice(0, 2).join(':'), ...(owner && { owner }) };
  };
  if (!seen.some(({ facts }) => facts?.entries)) return undefined;
  const hasRoot = uses.some(({ isWorker }) => isWorker);
  const writers = seen.filter(({ mayWrite }) => mayWrite);
  const [first] = seen;
  if (
    first?.facts &&
    // A writer without root may show a certain fault below.
    (!hasRoot || writers.every(({ isWorker }) => isWorker)) &&
    seen.every(({ facts }) => facts && facts.entries > 0 && facts.unreadable === facts.entries)
  )
    return [
      hasRoot
        ? { ...found('workers-cannot-read-files', denial(first, first.facts)), is: 'doubt' }
        : { ...found('service-cannot-read-files', denial(first, first.facts)), is: 'fault' },
    ];
  if (targets.some((one) => one.kind === 'files' && one.source === source && one.isReadOnly))
    return seen.every(({ facts }) => facts) ? [] : undefined;
  const [writer] = writers;
  if (!writer?.facts || writers.some(({ facts }) => !facts || facts.unwritable === 0)) return [];
  const { facts } = writer;
  const isRootWriting = writers.some(({ isWorker }) => isWorker);
  // A service that starts as root usually keeps some files to itself.
  if (writers.some((one) => one.facts?.unwritable !== one.facts?.entries))
    return isRootWriting
      ? []
      : [
          {
            ...found('service-cannot-write-some-files', {
              subject,
              service: writer.service.name,
              unwritableFiles: facts.unwritable,
              files: facts.entries,
            }),
            is: 'remark',
          },
        ];
  const mustWrite =
    !isRootWriting && targets.some((one) => one.kind === 'dump' && one.file?.volume === source);
  const finding = found('service-cannot-write-files', { ...denial(writer, facts), mustWrite });
  return [{ ...finding, is: mustWrite ? 'fault' : 'doubt' }];
}

function summarise(objections: readonly Objection[], compared: number): Observation {
  const only = (kind: Objection['is']): Objection[] => objections.filter(({ is }) => is === kind);
  const [faults, doubts, remarks] = [only('fault'), only('doubt'), only('remark')];
  if (faults.length === 0 && doubts.length > 0) return unproven(doubts);
  return observed({
    compared,
    differences: faults,
    ...(faults.length === 0 && { detail: describePass(compared) }),
    excluded: remarks.map(({ text }) => ({ what: text, count: 1 })),
    remarks,
  });
}
