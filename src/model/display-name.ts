// The names of flaws, definitions and expectations are stored in users' files, so they can't change. Messages use clearer ones.
import { SMALLER } from './released-words.ts';

const REWORDINGS: readonly (readonly [stored: RegExp, shown: string])[] = [
  [new RegExp(`^${SMALLER}$`), 'files that became smaller'],
  [/^grants to (\S+) of (\S+)$/, 'the access of role $1 to $2'],
  [
    /^the newest backup is older than (.+ UTC), which came back before/,
    'the newest backup is missing: an earlier run restored $1, but this run found only older backups',
  ],
  [/: succeeds$/, ' must succeed'],
  [/^unique rule /, 'unique constraint '],
  [/^(\S+) cannot sign in as (.+?): /, 'the service $1 cannot sign in with the database account "$2": '],
  [/^nobody can sign in as (.+?): /, 'nobody can sign in with the database account "$1": '],
  // The reasons that released versions wrote into the ledger.
  [
    /: gone on (\S+), (.+?) on (\d[\d-]+)/,
    ': missing from the backup of $1, but it had $2 in the backup of $3',
  ],
  [/^line (\d+): (`.+`) ended with (\d+)/, 'line $1 of the runbook: $2 exited with code $3'],
  [/ \(and (\d+) more\)$/, '. Number of other problems in this drill’s report: $1'],
];

export const displayName = (stored: string): string =>
  REWORDINGS.reduce((name, [pattern, shown]) => name.replace(pattern, shown), stored);
