// Decides what brings each place with data back: the drill file, the project itself, or nothing yet. In this order:
// 1. What the drill file says.
// 2. What the backup has and git lacks is data, and so is each folder that a service may write to: without an entry, nothing brings it back.
// 3. What services can only read comes with the project, and so does a single file that is as git has it.
// Of the project, the lab gets what a fresh clone has. What git lacks needs an entry of its own.
import { join, relative } from 'node:path';
import { oneNamed } from '../../../project/compose/by-name.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { isAbout } from '../../../project/drill-file/is-about.ts';
import type { Target } from '../../../project/drill-file/targets.ts';
import { findKept, isWritten, type KeptPlace } from '../../../project/mounts/kept.ts';
import { whyLocked } from '../../../project/mounts/locked.ts';
import {
  hasContent,
  isWithin,
  type MountedPath,
  type Project,
  type ProjectPath,
  readProject,
} from '../../../project/mounts/project.ts';
import { describeUnknownClone, MEND, WHY } from './wording.ts';

/** A place that nothing brings back yet. */
export interface PlaceWithoutEntry {
  /** The volume as its compose file names it, a path on the host, or `service:/path`. */
  readonly name: string;
  readonly stack: StackFacts;
  /** Full names of the services that run and use it. */
  readonly services: readonly string[];
  /** Undefined for a part of a folder that comes with the project. */
  readonly place?: KeptPlace;
  /** What is there on this machine; undefined for volumes. */
  readonly mounted?: MountedPath;
  /** Whether it is beside the compose file, or elsewhere in its repository. */
  readonly isOfProject: boolean;
  /** Whether services can't do their work while it is empty: it is a single file, or of the project. */
  readonly isNeeded: boolean;
  /** Whether git has all that is here: then it is probably no data. */
  readonly isCommitted: boolean;
  /** What is known of it: `git does not have it`. */
  readonly why?: string | undefined;
  /** What to do where no entry helps. */
  readonly mend?: string;
}

export interface SortedPlaces {
  readonly withoutEntry: readonly PlaceWithoutEntry[];
  readonly ofProject: readonly ProjectPath[];
  /** What came from this machine although a clone may lack it, one sentence each. */
  readonly remarks: readonly string[];
}

export interface SortOptions {
  readonly targets: readonly Target[];
  /** Full names of services that the drill does not run: what only they use is not needed. */
  readonly leftOut: ReadonlySet<string>;
  /** Whether the backup has what could also come with the project. */
  readonly isStored: (place: KeptPlace) => Promise<boolean>;
}

export async function sortPlaces(stacks: readonly StackFacts[], options: SortOptions): Promise<SortedPlaces> {
  const sorted = await Promise.all(stacks.map((stack) => sortStack(stack, stacks, options)));
  return {
    withoutEntry: sorted.flatMap(({ withoutEntry }) => withoutEntry),
    ofProject: sorted.flatMap(({ ofProject }) => ofProject),
    remarks: [...new Set(sorted.flatMap(({ remarks }) => remarks))],
  };
}

interface SortContext extends SortOptions {
  readonly stack: StackFacts;
  /** A service of another one may write to the same folder. */
  readonly stacks: readonly StackFacts[];
  readonly project: Project;
  readonly running: readonly ServiceFacts[];
}

async function sortStack(
  stack: StackFacts,
  stacks: readonly StackFacts[],
  options: SortOptions,
): Promise<SortedPlaces> {
  const project = await readProject(stack);
  const running = stack.services.filter(({ fullName }) => !options.leftOut.has(fullName));
  const context = { ...options, stack, stacks, project, running };
  const { withoutEntry, along, elsewhere } = await sortKept(context);
  const { ofProject, missing } = await bring(along, elsewhere, context);
  const isUnsure = project.doubt !== undefined && ofProject.length > 0;
  const remark = describeUnknownClone(project.doubt);
  return { withoutEntry: [...withoutEntry, ...missing], ofProject, remarks: isUnsure ? [remark] : [] };
}

/** @returns `along`: paths that come with the project without an entry; `elsewhere`: places that do not */
async function sortKept(context: SortContext) {
  const { stack, targets, running, project } = context;
  const withoutEntry: PlaceWithoutEntry[] = [];
  const along: string[] = [];
  const elsewhere: string[] = [];
  const kept = findKept(stack);
  const byName = Map.groupBy(targets, ({ name }) => name);
  // A folder comes before what is in it, which needs no entry of its own.
  for (const place of kept.toSorted((a, b) => a.name.length - b.name.length)) {
    const { name, kind } = place;
    const names = [place.service.name, ...place.others.map(({ service }) => service)];
    const services = [...new Set(names)].flatMap((one) => oneNamed(running, one)?.fullName ?? []);
    if (services.length === 0 || place.isInMemory) continue;
    // Mostly, the entry is called like its place.
    const target =
      byName.get(name)?.find((one) => isAbout(one, place, stack)) ??
      targets.find((one) => isAbout(one, place, stack));
    if (target) {
      if (target.kind !== 'project') elsewhere.push(name);
    } else if (kind !== 'bind') {
      withoutEntry.push({
        name,
        stack,
        services,
        place,
        isOfProject: false,
        isNeeded: false,
        isCommitted: false,
        why: whyOnlyDatabase(place, context),
      });
    } else if (!elsewhere.some((path) => isWithin(name, path))) {
      if (await comesAlong(place, context)) along.push(name);
      else {
        withoutEntry.push({ name, stack, services, place, ...describeMounted(project.look(name)) });
        elsewhere.push(name);
      }
    }
  }
  const order = new Map<unknown, number>(kept.map((place, index) => [place, index]));
  const orderOf = ({ place }: PlaceWithoutEntry): number => order.get(place) ?? -1;
  return { withoutEntry: withoutEntry.sort((a, b) => orderOf(a) - orderOf(b)), along, elsewhere };
}

/** An entry for a SQLite database looks like one for its volume. */
function whyOnlyDatabase({ service, path }: KeptPlace, { targets }: SortContext): string | undefined {
  const [file] = targets.flatMap((one) =>
    one.kind === 'dump' && one.service === service && one.file?.mountedAt === path ? one.file.path : [],
  );
  return file && WHY.onlyDatabase(file);
}

/** Finds what the lab gets of the project, and what a fresh clone lacks of it. */
async function bring(
  along: readonly string[],
  elsewhere: readonly string[],
  { stack, targets, running, project }: SortContext,
) {
  const isUsed = ({ services }: Target): boolean =>
    running.some(({ fullName }) => services.includes(fullName));
  const said = targets.filter((one) => one.kind === 'project' && isUsed(one)).map(({ name }) => name);
  const all = new Set([...along, ...said]);
  const others = [
    ...elsewhere,
    ...targets.map(({ name }) => name),
    ...all,
    ...(stack.testFiles ?? []).map(({ path }) => path),
  ];
  const ofProject: ProjectPath[] = [];
  const missing: PlaceWithoutEntry[] = [];
  for (const path of all) {
    const found = project.look(path);
    const { files = [], empty = [] } = found.clone ?? {};
    // Git has nothing of it, and the drill says that it comes with the project: it is taken as it is here.
    const isAsHere = said.includes(path) && files.length === 0 && empty.length === 0;
    const except = others.filter((one) => one !== path && isWithin(one, path));
    const one = { ...found, path, except, clone: isAsHere ? undefined : found.clone };
    ofProject.push(one);
    const services = running
      .filter(({ mounts }) => mounts.some(({ kind, source }) => kind === 'bind' && isWithin(path, source)))
      .map(({ fullName }) => fullName);
    const facts = { stack, services, isOfProject: found.isInside, isNeeded: true, isCommitted: false };
    missing.push(...(await findMissing(one)).map((part) => ({ ...part, ...facts })));
  }
  return { ofProject, missing };
}

async function comesAlong(
  place: KeptPlace,
  { project, stacks, isStored }: Pick<SortContext, 'project' | 'stacks' | 'isStored'>,
): Promise<boolean> {
  const mounted = project.look(place.name);
  const { isInside, type, clone } = mounted;
  if (!isInside || !hasContent(mounted)) return false;
  // No service changes it, and git has it: the backup can't have more.
  if (!isWritten(place.name, stacks)) return clone !== undefined || !(await isStored(place));
  const isUnchanged = clone?.files.every(({ otherIn }) => otherIn === undefined) ?? false;
  return type === 'file' && isUnchanged && !(await isStored(place));
}

function describeMounted(
  mounted: MountedPath,
): Pick<PlaceWithoutEntry, 'mounted' | 'isOfProject' | 'isNeeded' | 'isCommitted' | 'why'> {
  const { type, isInside, clone } = mounted;
  const { files = [], lacks = [] } = clone ?? {};
  const isUnchanged = files.every(({ otherIn }) => otherIn === undefined);
  const isCommitted = files.length > 0 && lacks.length === 0 && isUnchanged && hasContent(mounted);
  const facts: readonly (readonly [boolean, string])[] = [
    [isInside && type === undefined, WHY.absent],
    [isInside && files.length === 0 && lacks.length > 0, WHY.notInGit],
    [type === 'file' && !isUnchanged, WHY.changed],
    [lacks.length > 0, WHY.partlyInGit],
  ];
  return {
    mounted,
    isOfProject: isInside,
    isNeeded: isInside || type === 'file',
    isCommitted,
    why: facts.find(([isTrue]) => isTrue)?.[1],
  };
}

type Missing = Pick<PlaceWithoutEntry, 'name' | 'why' | 'mend'>;

/** Returns what a fresh clone would lack of a path that comes with the project, and what can't be read here. */
async function findMissing({ path, real, type, clone, except }: ProjectPath): Promise<Missing[]> {
  if (type === undefined && !clone?.files.length && !clone?.empty.length)
    return [
      {
        name: path,
        why: WHY.absent,
        mend: MEND.absent,
      },
    ];
  const asMounted = (one: string): string => join(path, relative(real, one));
  const isOwn = (one: string): boolean => !except.some((other) => isWithin(one, other));
  const { files = [], lacks = [], empty = [] } = clone ?? {};
  const locked = await Promise.all(
    files.map(async (file) => {
      const reason = file.otherIn === undefined ? await whyLocked(file.path) : undefined;
      return reason ? [{ name: asMounted(file.path), ...reason }] : [];
    }),
  );
  return [
    ...empty.map((one) => ({
      name: asMounted(one),
      why: WHY.submodule,
      mend: MEND.submodule,
    })),
    ...lacks.map((one) => ({
      name: asMounted(one),
      why: WHY.notInClone,
    })),
    ...locked.flat(),
  ].filter(({ name }) => isOwn(name));
}
