import {
  type found,
  asDirectoryBeside,
  asEmptyVolume,
  asNewerBackup,
  asOtherDump,
  asRoles,
  asUnknownVolume,
  type UnusedWords,
} from '../../../../../src/pipeline/locate/wording/unused.ts';
import type { Samples } from '../../../../support/findings.ts';

const only = (pattern: string, { data, advice }: UnusedWords) => ({
  unused: [{ pattern, ...data }],
  more: 0,
  fix: advice,
});
const DUMP = {
  pattern: '/wiki-*.sql',
  target: 'db',
  key: 'postgres',
  entries: [['shop', 'shop-*.sql']],
} as const;

export const samples: Samples<typeof found> = {
  'backup-data-unused': [
    only('/shop-*.sql.zst', asNewerBackup('/shop-2026-12-01.sql.gz', 'db')),
    only('/shop-*.tar.zst', asNewerBackup('/shop-2026-12-01.tar.gz', undefined)),
    only('/globals-*.sql', asRoles('/globals-*.sql', 'db')),
    only(DUMP.pattern, asOtherDump({ ...DUMP, database: 'wiki' })),
    only(DUMP.pattern, asOtherDump({ ...DUMP, database: undefined, entries: [[undefined, 'all-*.sql']] })),
    only('/volumes/shop_mail', asEmptyVolume('/volumes/shop_mail', 'mail')),
    only('/gitea/git', asDirectoryBeside('/gitea/git', 'gitea')),
    { ...only('/volumes/shop_old', asUnknownVolume('shop_old')), more: 2 },
  ],
};
