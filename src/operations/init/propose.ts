// Proposes a drill for compose files: what they tell is filled in, and what only the user knows is marked.
import { isSecret } from '../../support/redaction/passwords.ts';
import type { StackFacts, Variable } from '../../project/compose/facts.ts';
import { readArchive } from '../../pipeline/locate/search/archive.ts';
import { findData } from '../../project/mounts/data.ts';
import { Choices } from './choices.ts';
import { countLines } from './count-lines.ts';
import { DrillText, type Entry } from './drill-text.ts';
import { describeElsewhere, findElsewhere } from './elsewhere.ts';
import { amongOthers, type Member, type ProjectEntries, proposeEntries } from './project-entries.ts';

const OTHER_STACK = 'TODO-stack';
const OTHER_VOLUME = 'TODO-volume';

export interface ProposeOptions extends Omit<Member, 'stack'> {
  /** Has values for variables; undefined if there is none. Of several, later ones win. */
  readonly envFile: string | readonly string[] | undefined;
  /** Those of the compose files; in `stack`, a placeholder stands for each that has no value. */
  readonly variables?: readonly Variable[];
  /** Further lines of `env`. */
  readonly values?: readonly Entry[];
  /** The lines of `env-files`. */
  readonly testEnvFiles?: readonly Entry[];
  readonly copies?: readonly Entry[];
  /** Whether the user has given the name: a project needs it in the drill then. */
  readonly isNamed?: boolean;
  /** Whether nobody has said that the files are a stack. */
  readonly mayBeProject?: boolean;
  /** As in the drill file. */
  readonly folder?: string | undefined;
  /** The projects that use a database server of this one, or of each other. */
  readonly clients?: readonly Member[];
}

const isEmpty = ({ value }: Entry): boolean => 'empty' in (value as object);

export async function proposeDrill(stack: StackFacts, options: ProposeOptions, choices = new Choices()) {
  const members = [{ ...options, stack }, ...(options.clients ?? [])];
  const text = new DrillText(
    `Would the last backup bring ${members.map((one) => one.stack.name).join(', ')} back?`,
    choices,
  );
  const entries = await proposeAll(members, choices);
  const sources = options.stored ?? readArchive(stack);
  const elsewhere = findElsewhere(members.map((one) => one.original ?? one.stack));
  /** How many entries of `restore` are about data of this stack. */
  const restored = entries.restore.length + elsewhere.length;

  // In the backup of a machine all projects are known, so there is no other stack to ask for.
  const outside = elsewhere.filter(({ network }) => network === undefined || stack.backedUp);
  const inOthers = elsewhere.filter((one) => !outside.includes(one));

  addSubject(text, members, options, askForOtherStack(stack, entries, restored, inOthers));
  if (options.folder !== undefined)
    text.add({ name: 'folder', value: options.folder, comment: 'where `restore` puts the project' });
  addVariables(text, stack, options);
  text.addAll('secrets', entries.secrets);
  text.addAll('configs', entries.configs);
  text.addAll('copies', options.copies ?? []);
  const { restore } = entries;
  if (stack.backedUp || restore.some((one) => !isEmpty(one) && !('from' in (one.value as object))))
    text.add({ name: 'from', value: sources.from, todo: sources.todo });
  for (const field of ['restore', 'expect', 'leave-out', 'allow'] as const)
    text.addAll(field, entries[field]);
  text.add({ name: 'rto', value: '4h' });
  text.add({ name: 'rpo', value: '26h' });

  const withData = restore.filter((one) => !isEmpty(one) || one.todo !== undefined);
  return {
    text: text.toString(),
    todos: text.todos,
    questions: text.questions,
    restored,
    restore,
    keepsData: withData.length > 0,
    /** Whether the backup has any of that. */
    isInBackup:
      withData.some((one) => !isEmpty(one) && !JSON.stringify(one.value).includes('TODO-')) ||
      members.some((one) => findData(one.stack).some((place) => one.stored?.foldersFor?.(place).fitting[0])),
    counts: countLines(
      stack,
      Object.fromEntries(restore.map(({ name = '', value }) => [name, value as object])),
    ),
    /** The databases outside of these projects, which no line of the drill names. */
    outside: outside.map(describeElsewhere),
    notes: entries.notes,
  };
}

async function proposeAll(members: readonly Member[], choices: Choices): Promise<ProjectEntries> {
  const each: ProjectEntries[] = [];
  for (const member of members) {
    const entries = await proposeEntries(
      member,
      members.length > 1 ? choices.within(member.stack.name) : choices,
    );
    each.push(members.length > 1 ? amongOthers(entries, member.stack) : entries);
  }
  // Projects may share a directory, an external volume or a secret.
  const merged = (field: Exclude<keyof ProjectEntries, 'notes'>): Entry[] =>
    each
      .flatMap((one) => one[field])
      .filter(
        ({ name }, index, all) =>
          name === undefined || members.length === 1 || all.findIndex((one) => one.name === name) === index,
      );
  return {
    secrets: merged('secrets'),
    configs: merged('configs'),
    restore: merged('restore'),
    expect: merged('expect'),
    'leave-out': merged('leave-out'),
    allow: merged('allow'),
    notes: each.flatMap(({ notes }) => notes),
  };
}

/** Adds entries for data that is in a stack which nobody has named. @returns the question for that stack */
function askForOtherStack(
  stack: StackFacts,
  { restore, expect }: ProjectEntries,
  restored: number,
  [inNetwork]: ReturnType<typeof findElsewhere>,
): string | undefined {
  const { ofAnother } = readArchive(stack);
  // A stack that only makes backups has those of another one. In the backup of a machine, that one gets its own drill.
  if (restored === 0 && ofAnother !== undefined && !stack.backedUp) {
    restore.push({ name: OTHER_VOLUME, value: { files: ofAnother }, todo: 'a line for each of its volumes' });
    const value = { files: `${OTHER_VOLUME}/TODO-pattern`, 'at-least': 1 };
    expect.push({ value, todo: 'what its application needs: files, rows, pages' });
    return 'a stack whose data is in the backup, and its compose file';
  }
  if (!inNetwork) return undefined;
  const { host, database, user, network } = inNetwork;
  restore.push({
    name: host,
    value: { [database]: 'TODO-dump' },
    todo: `path of the dump that has the data of ${user}`,
  });
  expect.push({
    value: { sql: 'select count(*) from TODO-table', in: host, 'at-least': 1 },
    todo: `a table of ${user}`,
  });
  return `the stack with the service ${host} in the network ${network}: ${user} keeps its data there`;
}

export function addSubject(
  text: DrillText,
  members: readonly Member[],
  { isNamed, mayBeProject }: ProposeOptions,
  todo: string | undefined,
): void {
  const pathsOf = ({ files }: Member) => (files.length === 1 ? files[0] : files);
  const named = Object.fromEntries(members.map((one) => [one.stack.name, pathsOf(one)]));
  const [first] = members;
  const name = first?.stack.project ? 'compose' : 'stack';
  const asProject = first && !isNamed && members.length === 1 ? pathsOf(first) : named;
  if (todo !== undefined) return text.add({ name, value: { [OTHER_STACK]: 'TODO-file', ...named }, todo });
  if (members.length > 1)
    return text.addAll(
      name,
      Object.entries(named).map(([project, value]) => ({ name: project, value })),
    );
  text.add({ name, value: name === 'compose' ? asProject : named });
  if (mayBeProject && name === 'stack')
    text.addAlternative({ name: 'compose', value: asProject }, 'instead of stack, for `docker compose`');
}

export function addVariables(
  text: DrillText,
  stack: StackFacts,
  { envFile, variables = stack.variables, values: given = [], testEnvFiles = [] }: ProposeOptions,
): void {
  text.addAll('env-files', testEnvFiles);
  const unset = variables.filter(({ isSet }) => !isSet).map(({ name }) => name);
  const files = [envFile ?? []].flat();
  const todoOf = (name: string): string =>
    isSecret(name)
      ? 'a test value; or set `env: <file>` for all variables, which `restore` needs for a password'
      : 'its value; or set `env: <file>` for all variables';
  // The user can add a variable to a file of their own.
  const hasOwnFile = files.some((file) => !testEnvFiles.some(({ name }) => name === file));
  const asked = hasOwnFile ? [] : unset.map((name) => ({ name, value: 'TODO-value', todo: todoOf(name) }));
  const values = [...given, ...asked];
  if (files.length === 0) return text.addAll('env', values);
  const missing = hasOwnFile && unset.length > 0 ? `add ${unset.join(', ')} to it` : undefined;
  if (files.length === 1 && values.length === 0)
    return text.add({
      name: 'env',
      value: files[0],
      todo: missing,
    });
  text.addAll('env', [
    ...files.map((value) => ({ value, todo: value === files.at(-1) ? missing : undefined })),
    ...values.map(({ name = '', value, ...rest }) => ({ ...rest, value: { [name]: value } })),
  ]);
}
