// Jobs that work every night, report their failures and keep earlier backups. None may be red.
import { testNightJobs } from './support/night-jobs.ts';

const STRICT = 'set -eu -o pipefail';
const FAILING = { 'backup-fails': 'recovered' };
const env = '../test.env';

await testNightJobs({
  'stopped-server': {
    of: 'postgres',
    script: `${STRICT}; docker stop lib-app-1; tar -cf $out/$today.tar -C $data .; docker start lib-app-1`,
    fields: { restore: { data: { files: '/mnt/nas/*.tar' } } },
    expected: FAILING,
  },
  // gzip fails on the second night unless the lab has aged the file in the container.
  'staged-for-restic-in-s3': {
    of: 'postgres',
    script: `${STRICT}; export RESTIC_REPOSITORY=s3:https://s3.example/lib AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b
app sh -ec "pg_dump -U lib -f /tmp/$today.sql; gzip /tmp/$today.sql"; app cat /tmp/$today.sql.gz >/tmp/lib.sql.gz
restic backup /tmp/lib.sql.gz; restic forget --keep-daily 7 --prune`,
    fields: {
      from: { restic: 's3:https://s3.example/lib', env },
      restore: { app: { postgres: '/tmp/lib.sql.gz' } },
    },
    expected: FAILING,
  },
  // Each service keeps its earlier backups in another way, and in a store of its own.
  'earlier-backups': {
    of: {
      loans: 'postgres',
      members: 'mariadb',
      titles: 'sqlite',
      letters: 'files',
      scans: 'files',
      tags: 'sqlite',
    },
    script: `${STRICT}
use loans; app pg_basebackup -U lib -D - -Ft -X fetch -c fast >$out/part; mv $out/part $out/base-$(date +%s).tar

use members; mkdir -p /var/backups/lib; app mariadb-dump --single-transaction lib >/tmp/lib.sql
mv /tmp/lib.sql /var/backups/lib/$(date +%A).sql; rclone sync /var/backups/lib :s3:lib/dumps

use titles; export BORG_REPO=ssh://borg@nas.example/./lib; sqlite3 $data/lib.db '.backup /tmp/lib.db'
borg create ::$today /tmp/lib.db; borg prune --keep-daily 7

use letters; day=$(date +%Y/%m/%d); rsync -a --mkpath --link-dest=/backups/latest $data/ backup@nas.example:/backups/$day/
ssh -n backup@nas.example ln -sfn $day /backups/latest

use scans; tar -czf $out/lib-$(date +%d.%m.%Y).tar.gz -C $data .; ls -t $out/* | tail -n +3 | xargs -r rm

use tags; cd $out; [ ! -e lib.db.1.gz ] || mv lib.db.1.gz lib.db.2.gz
[ ! -e lib.db ] || gzip <lib.db >lib.db.1.gz; sqlite3 $data/lib.db '.backup lib.db'`,
    fields: {
      restore: {
        loans_data: { files: '/base-*.tar', from: { directory: '/mnt/nas/loans' } },
        members: { mariadb: '/*.sql', from: { directory: 's3:https://s3.example/lib/dumps' } },
        titles: {
          sqlite: '/tmp/lib.db',
          at: '/data/lib.db',
          from: { borg: 'ssh://borg@nas.example/./lib', env },
        },
        letters_data: { files: '/latest', from: { directory: 'backup@nas.example:/backups' } },
        scans_data: { files: '/', from: { archives: '/mnt/nas/scans' } },
        tags: { sqlite: '/lib.db', at: '/data/lib.db', from: { directory: '/mnt/nas/tags' } },
      },
    },
    expected: { 'noticed-late': 'recovered' },
  },
});
