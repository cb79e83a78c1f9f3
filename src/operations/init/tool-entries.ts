// Proposes the entries of `restore` for backups that a tool of their own restores.
import { databaseOfKind } from '../../databases/recognise.ts';
import type { ToolLine } from '../../databases/tool.ts';
import { yamlLine } from '../../support/yaml.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import type { DataStore } from '../../databases/data-store.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import type { Entry } from './drill-text.ts';
import type { Candidates } from '../../pipeline/locate/search/candidates.ts';
import type { Choice, Choices, Topic } from './choices.ts';
import { isWithin } from '../../project/mounts/project.ts';

type Proposed = Omit<Entry, 'name'>;

interface FoundForTool {
  readonly store: DataStore;
  readonly backups: ReturnType<NonNullable<Sources['backupsOf']>> | undefined;
  readonly live?: LiveFiles;
}

/** What the backup has if it has only the server's own files. */
interface LiveFiles {
  readonly topic: Topic;
  /** The restore targets for them. */
  readonly lines: readonly string[];
}

/** The files of a server that runs are no backup: its own tool writes one, and restores it. */
export function proposeTool(
  service: ServiceFacts,
  { store, backups, live }: FoundForTool,
  choices: Choices,
): Proposed {
  const { value: load, todo } = chooseBackup(service, store.writtenBy, backups, choices, live);
  const { into, number } = backups?.others.find(({ value }) => value === load) ?? {};
  const untried = store.tool?.(service)
    ? undefined
    : askForCommand(store.name, load, store.manual?.(service, todo ? undefined : load));
  const others =
    [into?.startsWith('TODO-') ? 'the name of the bucket' : [], untried?.todo ?? []].flat().join('; ') ||
    undefined;
  return {
    value: { load, ...(into !== undefined && { into }) },
    ...untried,
    todo: todo ? [todo, others] : others,
    number,
  };
}

export const chooseBackup = (
  { name }: ServiceFacts,
  tool: string,
  backups: Candidates | undefined,
  choices: Choices,
  live?: LiveFiles,
): Choice =>
  choices.choose(
    {
      about: `restore.${name}.load`,
      what: `path of the backup that ${tool} wrote; or { empty: <why> } if ${name} needs no backup${live ? `. To restore a copy of the live files of ${name} instead, replace this line with ${live.lines.map((line) => `\`${line}\``).join(' and ')}` : ''}`,
      placeholder: 'TODO-backup',
      ...(live && { topic: live.topic, otherwise: live.topic.answers }),
    },
    backups,
  );

export const isInPhysical = (path: string, server: ServiceFacts, sources: Sources): boolean =>
  (databaseOfKind(server.database)?.physical ?? []).some(({ findBackups }) =>
    sources.backupsOf?.(server, findBackups).fitting.some(({ value }) => isWithin(path, value)),
  );

/** Returns undefined if the store has no physical backup of such a server. */
export function proposePhysical(
  server: ServiceFacts,
  sources: Sources,
  choices: Choices,
): Proposed | undefined {
  for (const kind of databaseOfKind(server.database)?.physical ?? []) {
    const backups = sources.backupsOf?.(server, kind.findBackups);
    if (!backups?.fitting[0]) continue;
    const { value: path, todo } = chooseBackup(server, kind.name, backups, choices);
    if ('field' in kind) return { value: { [kind.field]: path }, todo };
    const untried = askForCommand(kind.name, path, kind.manual);
    return todo ? { ...untried, todo: [todo, untried.todo] } : untried;
  }
  return undefined;
}

/** A line from a manual is no promise: somebody has to choose it. */
const askForCommand = (
  name: string,
  load: string,
  manual: ToolLine | undefined,
): Proposed & { todo: string } => ({
  value: { load, with: 'TODO-command', ...(manual?.stopped && { stopped: true }) },
  todo: `the command that restores the backup of ${name}`,
  comment: manual && `untested, from the manual of ${name}: ${yamlLine({ with: manual.with })}`,
});
