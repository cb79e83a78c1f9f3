// In which directory a backup script of the host starts.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findJobStart } from '../../../../../src/pipeline/backup/job/host-calls.ts';
import { createJobProject } from '../../../../support/job-project.ts';

const { home, write } = await createJobProject();
await write('scripts/beside.env', '');

test.for([
  ['pg_dump >./backups/db.sql', [], '.'],
  ['pg_dump >./backups/db.sql', ['backups'], '.'],
  ['pg_dump >./backups/db.sql', ['scripts/backups'], 'scripts'],
  ['docker run -v "$(pwd)/out:/out" alpine tar cf /out/all.tar /data', ['scripts/out'], 'scripts'],
  ['. ./beside.env; pg_dump >/mnt/nas/db.sql', [], 'scripts'],
  ['pg_dump >../backups/db.sql', [], 'scripts'],
] as const)('%s, with the storage %j, starts in %s', ([text, storage, start]) => {
  const script = { file: join(home, 'scripts/backup.sh'), text, project: home };
  expect(findJobStart({ ...script, storage: storage.map((one) => join(home, one)) })).toBe(join(home, start));
});
