// The options that a backup of MariaDB or MySQL needs for what a plain dump lacks.
import type { Advise } from '../common/reading.ts';

export const advise: Advise = ({ kind, name }) => {
  if (kind === 'privilege')
    return 'Back up the accounts too, with `mariadb-dump --system=users` or `--all-databases`';
  if (kind !== 'definition') return undefined;
  if (/^(?:function|procedure|package|event) /.test(name))
    return 'Add `--routines --events` to the dump command';
  if (name.startsWith('trigger '))
    return 'Remove `--skip-triggers` from the dump command, and give its account the TRIGGER privilege';
  return name.startsWith('the default ') ? 'A dump has them only with `--databases`' : undefined;
};
