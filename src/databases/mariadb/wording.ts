// The sentences about a dump that MariaDB or MySQL has taken, although something is probably wrong with it.
import { defineFindings } from '../../model/finding.ts';
import { count } from '../../support/count.ts';

interface LostEmoji {
  readonly table: string;
  readonly moreTables: number;
  readonly characterSet: string;
}

export const found = defineFindings({
  'dump-needs-force-option': ({ client, error }: { client: string; error: string }) =>
    `${client} stops before the end of the dump unless you pass --force: ${error}`,
  'dump-lost-emoji': ({ table, moreTables, characterSet }: LostEmoji) => {
    const others = moreTables > 0 ? ` and ${count(moreTables, 'more table')}` : '';
    return `emoji in ${table}${others} have probably become question marks: the dump was written in ${characterSet}, which cannot store emoji (use --default-character-set=utf8mb4)`;
  },
});
