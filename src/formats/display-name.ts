// The names of flaws and definitions are stored in users' files, so they can't change. Messages use clearer ones.
import { SMALLER } from './released-words.ts';

const REWORDINGS: readonly (readonly [stored: RegExp, shown: string])[] = [
  [new RegExp(`^${SMALLER}$`), 'files that became smaller'],
  [/^grants to (\S+) of (\S+)$/, 'the access of role $1 to $2'],
  [
    /^the newest backup is older than (.+ UTC), which came back before/,
    'the newest backup is missing: an earlier run restored $1, but this run found only older backups',
  ],
  [/^unique rule /, 'unique constraint '],
  [/^(\S+) cannot sign in as (.+?): /, 'the service $1 cannot sign in with the database account "$2": '],
  [/^nobody can sign in as (.+?): /, 'nobody can sign in with the database account "$1": '],
];

export const displayName = (stored: string): string =>
  REWORDINGS.reduce((name, [pattern, shown]) => name.replace(pattern, shown), stored);
