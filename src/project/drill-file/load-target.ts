// An entry of `restore` whose backup a tool restores: the one that swarm-drill knows for the service, or a command of the user's.
import type { z } from 'zod';
import { PHYSICAL_TOOLS, type PhysicalFields } from '../../databases/all.ts';
import type { StoreSource } from '../../sources/kinds.ts';
import { usage } from '../../support/errors.ts';
import { yamlLine } from '../../support/yaml.ts';
import type { ServiceFacts, StackFacts } from '../compose/facts.ts';
import { dataStoreOf, familyOf } from '../../databases/recognise.ts';
import type { Tool, ToolLine } from '../../databases/tool.ts';
import { anonymousVolume, findService } from '../mounts/lookup.ts';
import type { RestoreEntry, WithFrom } from './definition.ts';

export interface LoadTarget {
  readonly kind: 'load';
  /** As in the drill file. */
  readonly name: string;
  /** The full name of its service. */
  readonly services: readonly string[];
  readonly service: ServiceFacts;
  /** Pattern of the file or folder in the backup. */
  readonly path: string;
  readonly by: Tool | ToolLine;
  /** The bucket, database or stanza that the entry names. */
  readonly into: string | undefined;
  /** The branch of the server's log that the entry names. */
  readonly timeline?: number;
  /** The volume for a copy of the backup, and where the service has it; undefined for a command that reads its input. */
  readonly copy: { readonly volume: string; readonly at: string } | undefined;
  readonly from: StoreSource;
}

type Of<K extends string> = Extract<RestoreEntry, Readonly<Record<K, string>>>;
type ToolEntry = Of<'load'> | Extract<RestoreEntry, z.infer<WithFrom<PhysicalFields>>>;

const BACKUP_FOLDER = '/swarm-drill-backup';

export const isForTool = (entry: RestoreEntry): entry is ToolEntry =>
  'load' in entry || PHYSICAL_TOOLS.some(({ field }) => field in entry);

/** Whether the user has written the command. It gets the file as the store has it. */
export const isTyped = (by: LoadTarget['by']): by is ToolLine => 'with' in by;

/** Whether the backup has the files of a server, as one tool keeps them for all nights. */
export const isPhysical = ({ by }: LoadTarget): boolean => PHYSICAL_TOOLS.some(({ tool }) => tool === by);

/** @throws DrillError `usage` for a service that no stack has, or that the entry does not fit */
export function findLoadTarget(
  name: string,
  entry: ToolEntry,
  from: StoreSource,
  stacks: readonly StackFacts[],
): LoadTarget {
  const service = findService(name, stacks, `restore.${name}`);
  const { by, ...fields } =
    'load' in entry ? readLoad(name, entry, service) : readPhysical(name, entry, service);
  const at = dataStoreOf(service)?.backupFolder ?? BACKUP_FOLDER;
  const needsCopy = !isTyped(by) || [by.with].flat().some((word) => /\bBACKUP\b/.test(word));
  const copy = needsCopy ? { volume: anonymousVolume(service.fullName, at), at } : undefined;
  return { kind: 'load', name, service, services: [service.fullName], by, ...fields, copy, from };
}

type Fields = Pick<LoadTarget, 'path' | 'by' | 'into' | 'timeline'>;

function readLoad(name: string, entry: Of<'load'>, service: ServiceFacts): Fields {
  const { load: path, with: command, stopped, into } = entry;
  if (command !== undefined && into !== undefined)
    throw usage(
      `restore.${name}: \`into\` has no effect on the command in \`with\``,
      'Remove `into` or `with`.',
    );
  if (command !== undefined) return { path, into, by: { with: command, ...(stopped && { stopped }) } };
  const store = dataStoreOf(service);
  const tool = store?.tool?.(service);
  if (tool) return { path, into, by: tool };
  const manual = store?.manual?.(service, path);
  throw usage(
    `restore.${name}: swarm-drill has no built-in restore command for ${service.image}`,
    `In the drill file, add \`with\` to this entry and set it to the command that loads the backup.${manual ? ` The following example comes from the software's documentation and has not been tested: ${yamlLine({ [name]: { load: path, ...manual } })}` : ''}`,
  );
}

function readPhysical(
  name: string,
  entry: Exclude<ToolEntry, Of<'load'>>,
  { database }: ServiceFacts,
): Fields {
  const { field, intoField, tool, of } = PHYSICAL_TOOLS.find(
    (one) => one.field in entry,
  ) as (typeof PHYSICAL_TOOLS)[number];
  if (database && familyOf(of) !== familyOf(database))
    throw usage(
      `restore.${name}: \`${field}\` restores only ${of} databases, but the service ${name} runs ${database}`,
      `Under \`restore\` in the drill file, replace "${name}" with the name of the ${of} service that was backed up.`,
    );
  const values: Readonly<Record<string, unknown>> = entry;
  return {
    path: values[field] as string,
    by: tool,
    into: values[intoField ?? ''] as string | undefined,
    ...('timeline' in entry && entry.timeline !== undefined && { timeline: entry.timeline }),
  };
}
