// Joins the restores of several `stack()` calls, so that they are checked as if one call had read all stacks:
// they share one history.
import { deploymentOf } from '../../pipeline/deploy/deployment.ts';
import { servicesOf, type Session } from '../../pipeline/deploy/session.ts';
import type { RestoredStacks } from '../../pipeline/verify/checks/restored.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { isFromBackup, type Target } from '../../project/drill-file/targets.ts';
import { joinParts, listParts } from './stored-names.ts';

/** Returns one restore, unless some have their own swarm, runbook or `manifest` option. */
export function joinWorkloads(all: readonly RestoredStacks[]): RestoredStacks[] {
  if (all.length < 2) return [...all];
  return all.map(withFullNames).reduce<RestoredStacks[]>((joined, next) => {
    const alike = joined.find((one) => canJoin(one, next));
    return [...joined.filter((one) => one !== alike), alike ? join(alike, next) : next];
  }, []);
}

const canJoin = (one: RestoredStacks, other: RestoredStacks): boolean =>
  one.session.swarm === other.session.swarm &&
  one.drill.manifest === other.drill.manifest &&
  !one.runbook &&
  !other.runbook;

/** Short names are ambiguous after the join: several stacks may have a service `db`. */
function withFullNames(restored: RestoredStacks): RestoredStacks {
  const { session, drill, targets, found, data } = restored;
  const rename = <T extends Target>(target: T): T => ({
    ...target,
    name: fullNameOf(target.name, session.stacks, isFromBackup(target) && target.kind !== 'files'),
  });
  const parts = listParts(found.stored, data).map((one) => ({ ...one, target: rename(one.target) }));
  const named = joinParts({ stored: [], data }, parts);
  const restore = Object.entries(drill.restore).map(
    ([name, entry]) => [fullNameOf(name, session.stacks), entry] as const,
  );
  return {
    ...restored,
    drill: { ...drill, restore: Object.fromEntries(restore) },
    targets: [
      ...named.stored.map(({ target }) => target),
      ...targets.filter((one) => !isFromBackup(one)).map(rename),
    ],
    found: { ...found, stored: named.stored },
    data: named.data,
  };
}

/** @param name begins with a volume or a service, as in `uploads/cache`, `db/orders` and `web:/data`, or is a path */
function fullNameOf(name: string, stacks: readonly StackFacts[], isService = name.includes(':')): string {
  const named = stacks.flatMap(({ volumes, services }) => [...(isService ? [] : volumes), ...services]);
  return name.replace(/^[\w.-]+/, (own) => named.find((one) => one.name === own)?.fullName ?? own);
}

function join(first: RestoredStacks, last: RestoredStacks): RestoredStacks {
  const both = [first, last];
  const session = joinSessions(first.session, last.session);
  const { stored, data } = joinParts(
    { stored: last.found.stored, data: last.data },
    listParts(first.found.stored, first.data),
  );
  return {
    ...last,
    session,
    asked: session,
    seconds: first.seconds + last.seconds,
    releasedAt: Math.min(...both.map((one) => one.releasedAt ?? one.startedAt)),
    drill: {
      ...last.drill,
      restore: { ...first.drill.restore, ...last.drill.restore },
      unused: { ...first.drill.unused, ...last.drill.unused },
    },
    targets: [
      ...stored.map(({ target }) => target),
      ...both.flatMap(({ targets }) => targets.filter((one) => !isFromBackup(one))),
    ],
    found: { ...last.found, stored },
    data: { ...data, tables: new Map(both.flatMap((one) => [...(one.data.tables ?? [])])) },
    replaced: {
      mounts: both.flatMap(({ replaced }) => replaced?.mounts ?? []),
      servers: both.flatMap(({ replaced }) => replaced?.servers ?? []),
    },
  };
}

function joinSessions(first: Session, last: Session): Session {
  const both = [first, last];
  const all = <T>(of: (one: Session) => Iterable<T> | undefined): T[] =>
    both.flatMap((one) => [...(of(one) ?? [])]);
  return {
    ...last,
    stacks: all(({ stacks }) => stacks),
    leftOut: new Set(all(({ leftOut }) => leftOut)),
    nodes: { ...last.nodes, homes: new Map(all(({ nodes }) => nodes.homes)) },
    ofProject: all(({ ofProject }) => ofProject),
    newAccounts: new Set(all(({ newAccounts }) => newAccounts)),
    restoredMounts: all(({ restoredMounts }) => restoredMounts),
    restoredFiles: all(({ restoredFiles }) => restoredFiles),
    // Each session keeps its deployment, because it has its own variables, and may be a Compose project.
    deployment: {
      ...deploymentOf(last),
      async hold() {
        for (const one of both) await deploymentOf(one).hold();
      },
      async release(limit, services) {
        for (const one of both) {
          const own = services?.filter((name) => servicesOf(one).some(({ fullName }) => fullName === name));
          if (own?.length !== 0) await deploymentOf(one).release(limit, own);
        }
      },
    },
  };
}
