// `init --from` without a compose file: a drill for each project in the backup of a machine.
import { existsSync } from 'node:fs';
import { appendFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { hintOf, reasonOf, usage } from '../../../support/errors.ts';
import { writeAtomically } from '../../../support/write-file.ts';
import { yamlLine } from '../../../support/yaml.ts';
import { keyOfProject, readWithoutDrill, WITHOUT_DRILL } from '../../backed-up/without-drill.ts';
import { inBackup } from '../../drill-file/in-backup.ts';
import { type FindOptions, storesOf } from '../../locate/find-stored.ts';
import { lookInto } from '../../locate/search/look-into.ts';
import type { Todo } from '../drill-text.ts';
import type { InitOptions } from '../init.ts';
import { proposeDrill } from '../propose.ts';
import { findSource } from '../source.ts';
import { findProjects } from './find-projects.ts';
import { ownFilesOf } from './own-files.ts';
import { readFound, type ReadProject } from './read-found.ts';
import { Choices } from '../choices.ts';

export interface InitialisedProject {
  /** Of its drill, or else the path of its compose file in the backup. */
  readonly name: string;
  readonly state: 'ready' | 'needs an answer' | 'no data' | 'keeps no data' | 'has a drill' | 'unreadable';
  /** Its drill, if one was written. */
  readonly file?: string;
  readonly todos: readonly Todo[];
  readonly notes: readonly string[];
}

/** Leaves a drill that exists as it is, unless `force` is set. @throws DrillError as `findProjects`; `usage` if there is no project */
export async function initMachine(from: string, options: InitOptions): Promise<InitialisedProject[]> {
  const base = join(options.project, 'drills');
  const open = storesOf(base);
  const source = findSource(from, options.env, base);
  const found = await findProjects(source, open);
  // A folder of zip files is a `directory` to a drill that names a dump in one.
  if (found.length === 0 && 'directory' in source) {
    const { directory: archives, ...others } = source;
    found.push(...(await findProjects({ archives, ...others }, open).catch(() => [])));
  }
  if (found.length === 0)
    throw usage(
      `the newest backup in ${(await open(source)).name} has no compose file`,
      'Name the compose file of a project on this machine, or add the folders of the projects to the backup.',
    );
  const kind = options.stack ? 'stack' : options.compose ? 'project' : undefined;
  const unreadable: InitialisedProject[] = [];
  const read: ReadProject[] = [];
  for (const one of found)
    try {
      read.push(await readFound(one, { base, open, kind }));
    } catch (error) {
      const notes = [[reasonOf(error), hintOf(error)].filter(Boolean).join('. ')];
      unreadable.push({ name: one.pattern, state: 'unreadable', todos: [], notes });
    }
  // What another compose file includes is a part of that project.
  const projects = read.filter(
    (one) =>
      !read.some(
        (other) => other.files === one.files && other.stack.files.includes(one.stack.files[0] ?? '', 1),
      ),
  );
  const proposed: Proposed[] = [];
  for (const project of projects) {
    const twins = projects.filter(({ stack }) => stack.name === project.stack.name);
    const name = [project.stack.name, ...(twins[0] === project ? [] : [twins.indexOf(project) + 1])].join(
      '-',
    );
    const others = projects.filter((one) => one !== project && one.files === project.files);
    proposed.push(await proposeFor(name, project, others, { ...options, base, open }));
  }
  // Only after the last answer: Ctrl-C leaves nothing.
  await mkdir(base, { recursive: true });
  for (const { write } of proposed) await write?.();
  return [...proposed, ...unreadable];
}

interface Proposed extends InitialisedProject {
  readonly write?: () => Promise<void>;
}

async function proposeFor(
  name: string,
  project: ReadProject,
  others: readonly ReadProject[],
  { base, open, force, ask }: Pick<FindOptions, 'base' | 'open'> & InitOptions,
): Promise<Proposed> {
  const { stack, source, pattern, variables, envFile, isNamed, folder } = project;
  const file = join(base, `${name}.drill.yml`);
  const key = keyOfProject(pattern, source);
  const excuse = (await readWithoutDrill(base))[key];
  if (existsSync(file) && !force) return { name, state: 'has a drill', todos: [], notes: [] };
  if (excuse !== undefined && !force) return { name, state: 'keeps no data', todos: [], notes: [excuse] };
  const isOwn = ownFilesOf(
    stack,
    others.map((one) => one.stack),
  );
  const stored = await lookInto(source, base, stack, { open, isOwn });
  const choices = new Choices(
    ask && ((question) => ask({ ...question, about: `${name}: ${question.about}` })),
  );
  const options = { files: [inBackup(pattern)], envFile, variables, stored, isNamed, folder };
  if (!(await proposeDrill(stack, options)).keepsData) {
    const write = (): Promise<void> =>
      appendFile(join(base, WITHOUT_DRILL), `${yamlLine({ [key]: 'no service keeps data' })}\n`);
    return { name, state: 'keeps no data', todos: [], notes: [], ...(excuse === undefined && { write }) };
  }
  const { text, todos, notes, isInBackup } = await choices.settle(() =>
    proposeDrill(stack, options, choices),
  );
  const state = !isInBackup ? 'no data' : todos.length > 0 ? 'needs an answer' : 'ready';
  return { name, state, file, todos, notes, write: () => writeAtomically(file, text) };
}
