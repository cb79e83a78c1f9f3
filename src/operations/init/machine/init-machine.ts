// `init --from` without a compose file: a drill for each project in the backup of a machine.
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { StoreSource } from '../../../sources/kinds.ts';
import { usage } from '../../../support/errors.ts';
import { writeAtomically } from '../../../support/write-file.ts';
import { readClaims, readDrillsIn } from '../../../project/drill-file/claims.ts';
import {
  addWithoutDrill,
  keyOfProject,
  readWithoutDrill,
  tagsOf,
} from '../../../project/drill-file/without-drill.ts';
import { type FindOptions, shareStores, storesOf } from '../../../pipeline/locate/find-stored.ts';
import { type Answers, Choices } from '../choices.ts';
import { initDumps } from '../dumps-alone.ts';
import type { InitialisedProject } from '../initialised.ts';
import type { InitOptions } from '../init.ts';
import { findSource } from '../source.ts';
import { askOnce, findShared, type OpenQuestion } from './ask-once.ts';
import { divideBackup } from './divide-backup.ts';
import { Draft, type Proposal } from './draft.ts';
import { findProjects, type FoundProject } from './find-projects.ts';
import type { ReadProject } from './read-found.ts';
import { readProjects } from './read-projects.ts';
import { fitsOneDrill, type Group, groupByServers } from './shared-servers.ts';

export interface MachineOptions extends InitOptions {
  /** Gets what it is doing. @param done of `all` projects */
  readonly progress?: (doing: string, done?: number, all?: number) => void;
}

interface Planned {
  readonly name: string;
  readonly group: Group;
  readonly draft: Draft;
  readonly notes: readonly string[];
}

/**
 * Finds the projects, reads them, groups those that share a database server, asks, and writes each drill as soon as it is finished.
 * Leaves a drill that exists as it is, unless `force` is set.
 * @throws DrillError as `findProjects`; `usage` if there is neither a project nor a dump
 */
export async function initMachine(from: string, options: MachineOptions): Promise<InitialisedProject[]> {
  const { progress = () => undefined } = options;
  const base = join(options.project, 'drills');
  using _shared = shareStores(base);
  const backup = { base, open: storesOf(base) };
  progress('listing the backup');
  const source = findSource(from, options.env, base);
  const found = await findAll(source, backup.open);
  if (found.length === 0) {
    const dumps = await initDumps(source, backup, options.force === true);
    if (dumps.length > 0) return dumps;
    throw usage(
      `the newest backup in ${(await backup.open(source)).name} has no compose file, and no database dump`,
      'Pass `init` the path of a compose file on this machine, or change your backup job to include the directories that contain your compose files.',
    );
  }
  const kind = options.stack ? 'stack' : options.compose ? 'project' : undefined;
  const read = await readProjects(found, { ...backup, kind }, (done) =>
    progress('reading compose files', done, found.length),
  );
  await addWithoutDrill(base, read.excused);
  progress('looking for their data');
  const planned = await planDrills(read.projects, backup);
  const existing = options.force ? new Map<Planned, InitialisedProject>() : await findExisting(planned, base);
  const written = await writeDrills(
    planned.filter((one) => !existing.has(one)),
    base,
    options,
  );
  return [
    ...planned.flatMap((one) => existing.get(one) ?? written.get(one) ?? []),
    ...[...read.unreadable]
      .sort()
      .map(([name, cause]): InitialisedProject => ({ name, state: 'unreadable', todos: [], notes: [cause] })),
  ];
}

async function findAll(source: StoreSource, open: FindOptions['open']): Promise<FoundProject[]> {
  const found = await findProjects(source, open);
  // A folder of zip files is a `directory` to a drill that names a dump in one.
  if (found.length === 0 && 'directory' in source) {
    const { directory: archives, ...others } = source;
    found.push(...(await findProjects({ archives, ...others }, open).catch(() => [])));
  }
  return found;
}

async function planDrills(
  projects: readonly ReadProject[],
  backup: Pick<FindOptions, 'base' | 'open'>,
): Promise<Planned[]> {
  const planned: Planned[] = [];
  const uses = new Map<string, number>();
  for (const [machine, own] of Map.groupBy(projects, (one) => one.machine)) {
    const groups = groupByServers(own);
    const shares = await divideBackup(machine, groups);
    for (const whole of groups) {
      const fits = await fitsOneDrill(whole);
      const names = whole.projects.map(({ stack }) => stack.name);
      const notes = fits
        ? []
        : [
            `${names.join(', ')} share a database server, but one drill can't give each its own variables and directory`,
          ];
      for (const group of fits ? [whole] : whole.projects.map((one) => ({ ...whole, projects: [one] }))) {
        const [{ stack }] = group.projects as [ReadProject];
        const number = (uses.get(stack.name) ?? 0) + 1;
        uses.set(stack.name, number);
        planned.push({
          name: number === 1 ? stack.name : `${stack.name}-${number}`,
          group,
          draft: new Draft(group, shares, backup),
          notes,
        });
      }
    }
  }
  return planned;
}

const keysOf = ({ projects }: Group): string[] =>
  projects.map(({ pattern, machine }) => keyOfProject(pattern, machine.source));

/** A drill counts under any name if it takes the same compose file from the backup. */
async function findExisting(
  planned: readonly Planned[],
  base: string,
): Promise<Map<Planned, InitialisedProject>> {
  const excuses = await readWithoutDrill(base);
  const drilled = (await readClaims(base, await readDrillsIn(base))).filter(
    ({ isComposeFile }) => isComposeFile,
  );
  const drillOf = ({ pattern, machine: { source } }: ReadProject): string | undefined =>
    drilled.find(
      (one) =>
        one.pattern === pattern &&
        one.source?.host === source.host &&
        String(one.tags ?? []) === String(tagsOf(source)),
    )?.drill;
  const found = planned.flatMap((one): [Planned, InitialisedProject][] => {
    const { name, group } = one;
    const drill = existsSync(join(base, `${name}.drill.yml`))
      ? name
      : group.projects.map(drillOf).find(Boolean);
    const lacking = group.projects.filter(
      (project) => group.projects.length > 1 && drillOf(project) === undefined,
    );
    const notes = lacking.map(
      ({ pattern }) => `${pattern} uses the same database server, and is in no drill yet`,
    );
    if (drill !== undefined) return [[one, { name: drill, state: 'has a drill', todos: [], notes }]];
    const reasons = keysOf(group).map((key) => excuses[key]);
    return reasons.includes(undefined)
      ? []
      : [[one, { name, state: 'keeps no data', todos: [], notes: [...new Set(reasons as string[])] }]];
  });
  return new Map(found);
}

/** First asks what projects have in common, and then the rest, project by project. Ctrl-C keeps the drills that are finished. */
async function writeDrills(
  planned: readonly Planned[],
  base: string,
  { ask }: MachineOptions,
): Promise<Map<Planned, InitialisedProject>> {
  const written = new Map<Planned, InitialisedProject>();
  const ofMachine: Answers = new Map();
  const open = new Map<Planned, OpenQuestion[]>();
  const propose = async (one: Planned): Promise<void> => {
    const choices = new Choices(undefined, { ofMachine });
    const proposal = await one.draft.propose(choices);
    const questions =
      ask && proposal.keepsData ? proposal.questions.filter((question) => choices.isUnasked(question)) : [];
    if (questions.length > 0)
      open.set(
        one,
        questions.map((question) => ({ name: one.name, question })),
      );
    else {
      open.delete(one);
      written.set(one, await write(one, proposal, base));
    }
  };
  for (const one of planned) await propose(one);
  if (!ask) return written;
  const asked = new Set<string>();
  const nextShared = () => findShared([...open.values()].flat()).find(({ topic }) => !asked.has(topic.key));
  for (let shared = nextShared(); shared; shared = nextShared()) {
    const { key } = shared.topic;
    asked.add(key);
    await askOnce(shared, ask, ofMachine);
    for (const [one, questions] of [...open])
      if (questions.some(({ question }) => question.topic?.key === key)) await propose(one);
  }
  for (const [index, one] of [...open.keys()].entries()) {
    const choices = new Choices(
      (question) =>
        ask({ ...question, about: `${one.name} (${index + 1} of ${open.size}): ${question.about}` }),
      { ofMachine },
    );
    written.set(one, await write(one, await choices.settle(() => one.draft.propose(choices)), base));
  }
  return written;
}

async function write(
  { name, group, notes: ofGroup }: Planned,
  proposal: Proposal,
  base: string,
): Promise<InitialisedProject> {
  const { text, todos, isInBackup, outside } = proposal;
  const members = group.projects.length > 1 && { members: group.projects.map(({ stack }) => stack.name) };
  const notes = [...ofGroup, ...outside, ...proposal.notes];
  if (!proposal.keepsData) {
    // Its data is in a database that no drill restores: that must not be excused for good.
    if (outside.length > 0) return { name, state: 'no data', todos: [], notes };
    await addWithoutDrill(
      base,
      Object.fromEntries(keysOf(group).map((key) => [key, 'no service keeps data'])),
    );
    return { name, state: 'keeps no data', ...members, todos: [], notes: [] };
  }
  const file = join(base, `${name}.drill.yml`);
  await mkdir(base, { recursive: true });
  await writeAtomically(file, text);
  await addWithoutDrill(base, proposal.superseded);
  const state = !isInBackup
    ? 'no data'
    : todos.some(({ isOptional }) => !isOptional)
      ? 'needs an answer'
      : 'ready';
  return { name, state, ...members, file, todos, notes };
}
