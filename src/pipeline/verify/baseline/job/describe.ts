// Puts the result of a comparison into sentences: what was lost and what to do, and what was not compared.
import { posix } from 'node:path';
import { advised } from '../../../../model/advised-text.ts';
import type { Exclusion } from '../../../../model/check.ts';
import { groupBy } from '../../../../support/backports/backports.ts';
import { count } from '../../../../support/count.ts';
import { countOf, FAILURES, type Group, type Outcome } from './compare.ts';

const SHOWN_NAMES = 5;
const SHOWN_EXCLUSIONS = 50;

export const declareEmpty = (key: string): string =>
  `If it needs no backup, add \`${key}: { empty: <reason> }\` to \`restore\``;

export const select = (groups: readonly Group[], kind: Group['kind'], outcome: Outcome): Group[] =>
  groups.filter((group) => group.kind === kind && group.outcomes[outcome]);

export function listNames(names: readonly string[], total = names.length): string {
  const shown = names
    .slice(0, SHOWN_NAMES)
    .map((name) => (/\p{Cc}/u.test(name) ? JSON.stringify(name) : name));
  return shown.join(', ') + (total > shown.length ? ` and ${total - shown.length} more` : '');
}

export const listFiles = (groups: readonly Group[], outcome: Outcome): string =>
  listNames(
    groups.flatMap(({ kind, name, outcomes }) =>
      kind === 'file' ? (outcomes[outcome]?.examples ?? []) : name,
    ),
    countOf(groups, outcome),
  );

/** @param database its name in a sentence */
export function describeRows(groups: readonly Group[], database: string): string[] {
  const tables = select(groups, 'table', 'missing').map(({ name }) => name);
  const lostRows = select(groups, 'row', 'missing');
  const share = (group: Group, outcome: Outcome): string => {
    const total = countOf([group], 'equal', ...FAILURES);
    const all = group.name === '' ? count(total, 'key') : `${count(total, 'row')} of table ${group.name}`;
    const some = countOf([group], outcome);
    return `${some === total && total > 1 ? 'all' : `${some} of`} ${all} in ${database}`;
  };
  return [
    ...tables.map((table) => {
      const rows = countOf(
        lostRows.filter(({ name }) => name === table),
        'missing',
      );
      return advised(
        `table ${table} (${count(rows, 'row')}) of ${database} was not restored`,
        'Check that the backup job does not exclude it',
      );
    }),
    ...lostRows
      .filter(({ name }) => !tables.includes(name))
      .map((group) =>
        advised(
          `the restore lacks ${share(group, 'missing')}`,
          'Check that the backup job makes a new dump each time, and excludes no rows from it',
        ),
      ),
    ...select(groups, 'row', 'different').map((group) =>
      advised(
        `the restore changed ${share(group, 'different')}`,
        'Check the character set of the dump, and any step that edits it',
      ),
    ),
    ...select(groups, 'object', 'missing')
      .filter(({ name }) => !tables.some((table) => name.endsWith(` of ${table}`)))
      .map(({ name }) =>
        advised(`${name} in ${database} was not restored`, 'Check the options of the dump command'),
      ),
    ...select(groups, 'object', 'different').map(({ name }) =>
      advised(
        `the definition of ${name} in ${database} has changed`,
        'Check the options of the dump command',
      ),
    ),
    ...[...select(groups, 'counter', 'missing'), ...select(groups, 'counter', 'different')].map(({ name }) =>
      advised(
        `${name} in ${database} is lower than before the backup`,
        'Check that the backup job includes it',
      ),
    ),
  ];
}

/** @param mount its name in a sentence @param key its key in `restore` */
export function describeFiles(groups: readonly Group[], mount: string, key: string): string[] {
  const gone = new Set(select(groups, 'directory', 'missing').map(({ name }) => name));
  const topmost = (path: string): string =>
    gone.has(posix.dirname(path)) ? topmost(posix.dirname(path)) : path;
  const missing = [...groupBy(select(groups, 'file', 'missing'), ({ name }) => topmost(name))]
    .sort(([, a], [, b]) => countOf(b, 'missing') - countOf(a, 'missing'))
    .map(([directory, lost]) => {
      const files = `${count(countOf(lost, 'missing'), 'file')}: ${listFiles(lost, 'missing')}`;
      const advice = 'Check the paths and exclude patterns of the backup job';
      return gone.has(directory)
        ? advised(
            `directory ${directory} of ${mount} was not restored (${files})`,
            `${advice}. ${declareEmpty(`${key}/${directory}`)}`,
          )
        : advised(`${mount} lacks ${files}`, advice);
    });
  const different = select(groups, 'file', 'different');
  const inaccessible = groups.filter(({ outcomes }) => outcomes.inaccessible);
  return [
    ...missing,
    different.length > 0 &&
      advised(
        `${mount} has different content in ${listFiles(different, 'different')}`,
        'Check that the backup job copies the current files unchanged',
      ),
    inaccessible.length > 0 &&
      advised(
        `${mount} lost the owner or permissions of ${listFiles(inaccessible, 'inaccessible')}`,
        'Make the backup job preserve both, as tar and `rsync -a --numeric-ids` do',
      ),
  ].filter((sentence) => sentence !== false);
}

const REASONS = [
  ['volatile', 'changed during the backup job'],
  ['rewritten', 'differs after the application started'],
] as const;

export function listUncompared(groups: readonly Group[]): Exclusion[] {
  const nameOf = (group: Group, outcome: Outcome): string => {
    if (group.kind !== 'row') return listFiles([group], outcome);
    return group.name === '' ? 'keys' : `rows of ${group.name}`;
  };
  const changed = REASONS.flatMap(([outcome, reason]) => {
    const all = groups.filter(({ kind, outcomes }) => kind !== 'directory' && outcomes[outcome]);
    return [
      ...all
        .slice(0, SHOWN_EXCLUSIONS)
        .map((group) => ({ what: `${reason}: ${nameOf(group, outcome)}`, count: countOf([group], outcome) })),
      { what: `${reason}: others`, count: countOf(all.slice(SHOWN_EXCLUSIONS), outcome) },
    ];
  });
  const empty = select(groups, 'file', 'missing').length > 0 ? [] : select(groups, 'directory', 'missing');
  const directories = {
    what: `empty directories that were not restored: ${listFiles(empty, 'missing')}`,
    count: empty.length,
  };
  return [...changed, directories].filter((one) => one.count > 0);
}
