// swarm-drill init --from, without a compose file: what it prints about the projects of a backup.
import { join, relative } from 'node:path';
import type { FoundManifests } from '../../pipeline/locate/find-manifests.ts';
import { shareStores } from '../../pipeline/locate/find-stored.ts';
import type { Todo } from '../../operations/init/drill-text.ts';
import type { InitOptions } from '../../operations/init/init.ts';
import type { InitialisedProject } from '../../operations/init/initialised.ts';
import { initMachine, type MachineOptions } from '../../operations/init/machine/init-machine.ts';
import { adviseOnDraft } from '../../operations/init/manifest-advice.ts';
import { findSource } from '../../operations/init/source.ts';
import { count } from '../../support/count.ts';
import { usage } from '../../support/errors.ts';
import { audienceOf, hasPerson } from '../../terminal/audience.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import { printAccounting } from './init-accounting.ts';
import { checkWritten, ONLY_FOUND, printManifestAdvice } from './init-check.ts';

interface Checked extends Omit<InitialisedProject, 'state'> {
  readonly state: InitialisedProject['state'] | 'not in order' | 'proves nothing';
  readonly findings: readonly string[];
}

const HEADINGS: Readonly<Record<Checked['state'], string>> = {
  ready: 'Ready to run',
  'proves nothing':
    'Ready to run, and inconclusive until the backup has a manifest or you fill in these expectations',
  'needs an answer': 'You need to fill these in',
  'not in order': 'Drill written, but validation found problems',
  'no data': 'No data of these projects was recognised in the backup',
  'keeps no data': 'No drill: excluded in drills/without-drill.yml',
  'has a drill': 'Left as they are (--force replaces them)',
  unreadable: 'No drill, because the compose files can’t be used',
};

/** @returns whether lines are left to fill in */
export async function initFromBackup(from: string, options: InitOptions): Promise<boolean> {
  if (options.name !== undefined || options.counts)
    throw usage(
      `${options.counts ? '--counts' : '--name'} works only for a single project, but no compose file was given`,
      `Pass the compose file of that project. Or omit ${options.counts ? '--counts' : '--name'} to write drills for all projects in the backup.`,
    );
  const base = join(options.project, 'drills');
  using _shared = shareStores(base);
  const progress = showProgress();
  const initialised = await initMachine(from, { ...options, progress });
  const projects: Checked[] = [];
  let manifests: FoundManifests | undefined;
  for (const project of initialised) {
    const { file, todos } = project;
    const checked =
      file &&
      (await checkWritten(file, (found) => (manifests ??= found.manifests), { withoutExpectations: true }));
    const findings = checked || [];
    const lacksProof = todos.some(({ isOptional }) => isOptional) && !manifests?.usable[0];
    const state = findings.length > 0 ? 'not in order' : lacksProof ? 'proves nothing' : 'ready';
    projects.push({ ...project, findings, state: project.state === 'ready' ? state : project.state });
    progress('checking the drills', projects.length, initialised.length);
  }
  const written = projects.filter(({ file }) => file !== undefined).length;
  const found = projects.reduce((sum, { members }) => sum + (members?.length ?? 1), 0);
  console.log(
    `found ${count(found, initialised[0]?.isDump ? 'dump' : 'project')}, and wrote ${count(written, 'drill')}`,
  );
  console.log(audienceOf(process.stdout).show(describeAll(projects).join('\n')));
  const named = projects.flatMap(({ state, name }) => (state === 'unreadable' ? name : []));
  await printAccounting(base, { also: findSource(from, options.env, base) }, named);
  // One manifest covers all projects of the machine.
  const first = projects.find(({ file, isDump }) => file !== undefined && !isDump)?.file;
  const advice = manifests ? manifests.advice : first && (await adviseOnDraft(first));
  if (advice) printManifestAdvice(advice);
  if (projects.every(({ state }) => state === 'unreadable')) process.exitCode = EXIT.inconclusive;
  return projects.some(({ todos }) => todos.length > 0);
}

/** A terminal gets a counter that overwrites itself, and a log one line for each step. */
function showProgress(): NonNullable<MachineOptions['progress']> {
  const isLive = hasPerson(process.stderr);
  return (doing, done, all) => {
    if (done === undefined) console.error(doing);
    else if (isLive) process.stderr.write(`\r${doing}: ${done} of ${all}${done === all ? '\n' : ''}`);
    else if (done === 1) console.error(`${doing}: ${all}`);
  };
}

const placeOf = (file: string, { line }: Todo): string => `${relative(process.cwd(), file)}:${line}`;

/** A question that several drills have in common is printed once, with its lines. */
function describeAll(projects: readonly Checked[]): string[] {
  const todos = projects.flatMap(({ file = '', todos: own }) => own.map((todo) => ({ file, todo })));
  const shared = [...Map.groupBy(todos, ({ todo }) => todo.topic?.key).values()].filter(
    ([first, second]) => first?.todo.topic && second,
  );
  const isShared = new Set(shared.flat().map(({ todo }) => todo));
  const describe = ({ name, members, file = '', todos: own, notes, findings, state }: Checked): string[] => [
    `  ${name}${members ? ` (${members.join(', ')}: they share a database server)` : ''}`,
    ...own
      .filter((todo) => !isShared.has(todo) && (!todo.isOptional || state === 'proves nothing'))
      .map((todo) => `    ${placeOf(file, todo)}  ${todo.where}: ${todo.what}`),
    ...notes.map((note) => `    note: ${note}`),
    ...findings.map((text) => text.replaceAll(/^/gm, '    ')),
  ];
  const ofMachine = shared.flatMap((cases) => [
    `  ${cases[0]?.todo.topic?.what}`,
    ...cases.map(({ file, todo }) => `    ${placeOf(file, todo)}  ${todo.where}`),
  ]);
  return [
    ...Object.entries(HEADINGS).flatMap(([state, heading]) => {
      const own = projects.filter((one) => one.state === state);
      const limits = state === 'ready' || state === 'proves nothing' ? [ONLY_FOUND] : [];
      return own.length === 0 ? [] : ['', `${heading}:`, ...own.flatMap(describe), ...limits];
    }),
    ...(ofMachine.length === 0
      ? []
      : ['', 'Questions for the whole machine (a terminal asks each once):', ...ofMachine]),
  ];
}
