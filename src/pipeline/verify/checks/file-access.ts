// Whether the services can use the files that came back. The drill looks as root, who may do anything; a job that copies without owners
// leaves files of root.
import type { ServiceContainer } from '../baseline/volumes/service-containers.ts';
import { readProcessUser, readVolumeFacts, type VolumeFacts } from '../baseline/volumes/volume-facts.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import { advised } from '../../../model/advised-text.ts';
import { type Check, notChecked, type Observation } from '../../../model/check.ts';
import { count } from '../../../support/count.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { asWritten } from '../../../project/compose/names.ts';
import { runsSql } from '../../../databases/recognise.ts';
import { servicesOf, type Session } from '../../deploy/session.ts';
import { groupBy } from '../../../support/backports/backports.ts';
import { listOfService } from '../../../lab/swarm/service/containers.ts';
import type { RestoredStacks } from './restored.ts';

/** A service with a volume or a folder of the node. */
interface Use {
  readonly service: ServiceFacts;
  readonly container: Pick<ServiceContainer, 'node' | 'inspection'>;
  /** Full name of the volume, or the path. */
  readonly source: string;
  readonly mayWrite: boolean;
  /** User, group and further groups; undefined for root, and if it is not known. */
  readonly user: readonly string[] | undefined;
}

export function filesCanBeUsed(restored: RestoredStacks): Check[] {
  const { session, targets, runbook } = restored;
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
      name: 'the services can use their files',
      required: true,
      doesNotProve: 'that they can use each file, or that a service can whose first process is root',
      covers: [],
      async observe() {
        const uses = (await Promise.all(services.map((one) => listUses(session, one))))
          .flat()
          .filter(isRestored);
        if (uses.length === 0) return notChecked('no service that mounts the restored files has started');
        const places = [...groupBy(uses, ({ source }) => source)].filter(([, own]) => canBeDenied(own));
        if (places.length === 0)
          return notChecked('the services start as root, so file permissions do not restrict them');
        const seen = await Promise.all(places.map(([source, own]) => judgePlace(restored, source, own)));
        const judged = seen.filter((one) => one !== undefined);
        if (judged.length === 0) return notChecked('the restored volumes are empty, or only root reads them');
        return summarise(judged.flat(), judged.length);
      },
    },
  ];
}

/** Root is never denied, and it is enough that one service can read, and one can write. */
function canBeDenied(uses: readonly Use[]): boolean {
  const writers = uses.filter(({ mayWrite }) => mayWrite);
  return (writers.length > 0 ? writers : uses).every(({ user }) => user !== undefined);
}

async function listUses({ swarm }: Session, service: ServiceFacts): Promise<Use[]> {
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
    return inspection.Mounts.map(({ Name, Source, RW }) => ({
      service,
      container,
      source: Name || Source,
      mayWrite: RW,
      user: user?.[0] === '0' ? undefined : user,
    }));
  }
  return [];
}

interface Objection {
  readonly text: string;
  /** `remark`: only some of the files. `doubt`: the service may only read them. */
  readonly is: 'fault' | 'doubt' | 'remark';
}

/** Where one service writes and another one reads, it is enough that one can. @returns undefined if nothing could have been denied */
async function judgePlace(
  { session, targets }: RestoredStacks,
  source: string,
  uses: readonly Use[],
): Promise<Objection[] | undefined> {
  const seen = await Promise.all(
    uses.map(async (use) => ({
      ...use,
      facts: use.user && (await readVolumeFacts(use.container, source, use.user)),
    })),
  );
  const name = asWritten(source, session.stacks);
  const say = ({ service, user = [] }: Use, what: 'read' | 'write to', { owner }: VolumeFacts): string =>
    `service ${service.name} runs as ${user.slice(0, 2).join(':')}, and cannot ${what} any file or folder of ${name}, ${owner.split(':')[0] === user[0] ? 'because the restored permissions forbid it' : `which was restored with the owner ${owner}`}`;
  if (!seen.some(({ facts }) => facts?.entries)) return undefined;
  const [first] = seen;
  if (
    first?.facts &&
    seen.every(({ facts }) => facts && facts.entries > 0 && facts.unreadable === facts.entries)
  )
    return [{ text: say(first, 'read', first.facts), is: 'fault' }];
  if (targets.some((one) => one.kind === 'files' && one.source === source && one.isReadOnly))
    return seen.every(({ facts }) => facts) ? [] : undefined;
  const writers = seen.filter(({ mayWrite }) => mayWrite);
  const [writer] = writers;
  if (!writer?.facts || writers.some(({ facts }) => !facts || facts.unwritable === 0)) return [];
  const { facts } = writer;
  if (writers.some((one) => one.facts?.unwritable !== one.facts?.entries))
    return [
      {
        text: `${writer.service.name} can't write ${facts.unwritable} of ${facts.entries} files and directories of ${name}`,
        is: 'remark',
      },
    ];
  const hasDatabase = targets.some((one) => one.kind === 'dump' && one.file?.volume === source);
  const text = say(writer, 'write to', facts);
  return [
    hasDatabase
      ? { text, is: 'fault' }
      : { text: `${text}. The drill cannot tell whether the service needs to write there`, is: 'doubt' },
  ];
}

function summarise(objections: readonly Objection[], compared: number): Observation {
  const textsOf = (kind: Objection['is']): string[] =>
    objections.flatMap(({ text, is }) => (is === kind ? text : []));
  const [faults, doubts] = [textsOf('fault'), textsOf('doubt')];
  if (faults.length === 0 && doubts.length > 0)
    return {
      unproven: advised(
        doubts.join('; '),
        'Make the backup job keep the owners and permissions of the files, for example with `cp -a` or `rsync -a`. If the service only reads the files, mount them with :ro, or add `read-only: true` to their restore target',
      ),
    };
  return {
    compared,
    differences: faults,
    ...(faults.length === 0 && { detail: `tested as the services' users in ${count(compared, 'volume')}` }),
    excluded: textsOf('remark').map((what) => ({ what, count: 1 })),
  };
}
