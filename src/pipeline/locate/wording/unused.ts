// The sentences about data in the backup that no restore target covers.
import { posix } from 'node:path';
import { defineFindings } from '../../../model/finding.ts';
import { yamlLine } from '../../../support/yaml.ts';

/** What the data is. */
export type UnusedData =
  | { readonly newerThan: string }
  | { readonly isRoles: true }
  /** `database` is set if the stacks need it. */
  | { readonly isDump: true; readonly database?: string | undefined }
  | { readonly emptyVolume: string }
  | { readonly unknownVolume: string }
  | { readonly nextTo: string };

export interface UnusedWords {
  readonly data: UnusedData;
  /** `the dump of the database wiki`. */
  readonly what: string;
  /** How an entry would use it. */
  readonly advice: string;
}

interface AllUnused {
  readonly unused: readonly (UnusedData & { readonly pattern: string })[];
  readonly more: number;
  /** How an entry would use the first one. */
  readonly fix: string;
}

export const found = defineFindings({
  'backup-data-unused': ({ unused, more, fix }: AllUnused) => {
    const named = unused.map((one) => describeUnused({ pattern: one.pattern, what: nameData(one) }));
    return {
      text: `no restore target covers ${named.join(', ')}${more > 0 ? ` and ${more} more` : ''}`,
      advice: `In the drill file, ${adviseOnUnused({ pattern: unused[0]?.pattern ?? '', advice: fix })}`,
    };
  },
});

export const describeUnused = ({
  pattern,
  what,
}: {
  readonly pattern: string;
  readonly what: string;
}): string => `${what} (${pattern})`;

export const adviseOnUnused = ({
  pattern,
  advice,
}: {
  readonly pattern: string;
  readonly advice: string;
}): string =>
  `${advice}. If this data is not needed, add \`${yamlLine({ unused: { [pattern]: '<why>' } })}\` at the top level of the drill file`;

export function nameData(data: UnusedData): string {
  if ('newerThan' in data) return `a newer backup than ${data.newerThan}`;
  if ('isRoles' in data) return 'a file with roles';
  if ('isDump' in data)
    return data.database === undefined ? 'another dump' : `the dump of the database ${data.database}`;
  if ('emptyVolume' in data) return `files of ${data.emptyVolume}, which the drill leaves empty`;
  if ('unknownVolume' in data) return `a volume ${data.unknownVolume}, which no compose file defines`;
  return `a directory next to ${data.nextTo}`;
}

const wordsOf = (data: UnusedData, advice: string): UnusedWords => ({ data, what: nameData(data), advice });

/** @param target whose pattern misses it; undefined for the pattern in `from` */
export const asNewerBackup = (newerThan: string, target: string | undefined): UnusedWords =>
  wordsOf(
    { newerThan },
    `change the pattern ${target === undefined ? 'in `from`' : `of ${target}`} so that it matches the newer name`,
  );

export const asRoles = (pattern: string, target: string): UnusedWords =>
  wordsOf(
    { isRoles: true },
    `add \`roles: ${pattern}\` to the restore target ${target} if the roles belong to that database server`,
  );

interface OtherDump {
  readonly pattern: string;
  /** Set if the stacks need it. */
  readonly database: string | undefined;
  readonly target: string;
  /** The key of the dumps in the restore target: `postgres`. */
  readonly key: string;
  /** What the target restores already. */
  readonly entries: readonly (readonly [database: string | undefined, path: string])[];
}

export function asOtherDump({ pattern, database, target, key, entries }: OtherDump): UnusedWords {
  const all = Object.fromEntries([
    ...entries.map(([name = '<database>', path]) => [name, path] as const),
    [database ?? '<its database>', pattern] as const,
  ]);
  return wordsOf(
    { isDump: true, database },
    `change the \`${key}\` entry under \`restore.${target}\` to \`${yamlLine({ [key]: all })}\`, which has one dump for each database`,
  );
}

export const asEmptyVolume = (pattern: string, emptyVolume: string): UnusedWords =>
  wordsOf({ emptyVolume }, `write \`${yamlLine({ [emptyVolume]: { files: pattern } })}\``);

export const asUnknownVolume = (unknownVolume: string): UnusedWords =>
  wordsOf({ unknownVolume }, 'add its compose file to `stack`');

export const asDirectoryBeside = (pattern: string, nextTo: string): UnusedWords =>
  wordsOf(
    { nextTo },
    `restore their common parent directory: \`${yamlLine({ files: posix.dirname(pattern) })}\``,
  );
