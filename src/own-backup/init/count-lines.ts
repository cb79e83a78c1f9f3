// The lines for a backup job that write down what production has: a drill then compares with production.
import { COUNTS } from '../../contents/counts-file.ts';
import type { SqlServer } from '../../databases/sql-server.ts';
import { commandLine } from '../../support/program/shell.ts';
import type { ServiceFacts, StackFacts } from '../compose/facts.ts';
import { databaseOfKind, runsSql } from '../../databases/recognise.ts';
import { isPerTask } from '../places/data.ts';
import { fullPath } from '../places/lookup.ts';
import { execIn } from '../../containers/operator-command.ts';

/**
 * Returns a line for the first database, then one for each volume. `$dump` is the path of its dump.
 * @param volumes names in the compose file, or paths of directories
 */
export function countLines(stack: StackFacts, restored: readonly string[]): string[] {
  const { services, volumes } = stack;
  const server = services.find(runsSql);
  const rows = databaseOfKind(server?.database)?.sql?.countLine;
  if (!server || !rows) return [];
  const file = `"$dump${COUNTS}"`;
  const places = restored.flatMap((one) => {
    const path = fullPath(one, stack);
    if (path.startsWith('/')) return [[path, path]];
    const volume = volumes.find((each) => each.name === one);
    // Each task has one of its own, and the drill restores that of one.
    if (volume && isPerTask(volume.fullName)) return [];
    return volume ? [[one, `/var/lib/docker/volumes/${volume.fullName}/_data`]] : [];
  });
  return [
    `${countTables(server, rows)} >${file}`,
    ...places.map(([of = '', path = '']) => `${countFiles(of, path)} >>${file}`),
  ];
}

const countTables = (
  { fullName, inProject }: ServiceFacts,
  { sql, client }: SqlServer['countLine'],
): string => `echo "${sql}" | ${execIn(fullName, inProject?.project)} sh -c '${client}'`;

/** Root runs this line, so no name is a part of awk's program. A line end in a name would begin a new count. */
const countFiles = (of: string, path: string): string =>
  [
    `find ${commandLine([path])} -type f -printf '%P\\0'`,
    `tr '\\n\\0' '?\\n'`,
    `of=${commandLine([of])} awk -F/ '{ print ENVIRON["of"] (NF > 1 ? "/" $1 : "") }'`,
    'sort',
    'uniq -c',
  ].join(' | ');
