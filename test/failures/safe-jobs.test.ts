// Jobs that work every night, report their failures and keep earlier backups. None may be red.
import { testNightJobs } from '../support/night-jobs.ts';

const STRICT = 'set -eu -o pipefail';
const LATE = { 'noticed-late': 'recovered' };
const FAILING = { 'backup-fails': 'recovered' };
const env = '../test.env';

await testNightJobs({
  'dated-directory': {
    of: 'postgres',
    script: `${STRICT}; mkdir $out/$today; app pg_dump -U lib | gzip >$out/$today/lib.sql.gz
ln -sfn $out/$today $out/latest; find $out -mindepth 1 -maxdepth 1 -mtime +7 -exec rm -r {} +`,
    fields: { restore: { app: { postgres: '/latest/lib.sql.gz' } } },
    expected: FAILING,
  },
  'base-backup': {
    of: 'postgres',
    script: `${STRICT}; app pg_basebackup -U lib -D - -Ft -X fetch -c fast >$out/part; mv $out/part $out/base-$(date +%s).tar`,
    fields: { restore: { data: { files: '/base-*.tar' } } },
    expected: LATE,
  },
  'stopped-server': {
    of: 'postgres',
    script: `${STRICT}; docker stop lib-app-1; tar -cf $out/$today.tar -C $data .; docker start lib-app-1`,
    fields: { restore: { data: { files: '/mnt/nas/*.tar' } } },
    expected: FAILING,
  },
  'staged-in-container': {
    of: 'postgres',
    script: `${STRICT}; app sh -ec "pg_dump -U lib -f /tmp/$today.sql; gzip /tmp/$today.sql"; docker cp lib-app-1:/tmp/$today.sql.gz $out/`,
    fields: { restore: { app: { postgres: '/*.sql.gz' } } },
    expected: { 'total-loss': 'recovered' },
  },
  'restic-in-s3': {
    of: 'postgres',
    script: `${STRICT}; export RESTIC_REPOSITORY=s3:https://s3.example/lib AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b
app pg_dump -U lib -Fc >/tmp/lib.dump; restic backup /tmp/lib.dump; restic forget --keep-daily 7 --prune`,
    fields: {
      from: { restic: 's3:https://s3.example/lib', env },
      restore: { app: { postgres: '/tmp/lib.dump' } },
    },
    expected: FAILING,
  },
  'weekday-in-s3': {
    of: 'mariadb',
    script: `${STRICT}; mkdir -p /var/backups/lib; app mariadb-dump --single-transaction lib >/tmp/lib.sql
mv /tmp/lib.sql /var/backups/lib/$(date +%A).sql; rclone sync /var/backups/lib :s3:lib/dumps`,
    fields: {
      from: { directory: 's3:https://s3.example/lib/dumps' },
      restore: { app: { mariadb: '/*.sql' } },
    },
    expected: LATE,
  },
  'borg-over-ssh': {
    of: 'sqlite',
    script: `${STRICT}; export BORG_REPO=ssh://borg@nas.example/./lib; sqlite3 $data/lib.db '.backup /tmp/lib.db'
borg create ::$today /tmp/lib.db; borg prune --keep-daily 7`,
    fields: {
      from: { borg: 'ssh://borg@nas.example/./lib', env },
      restore: { app: { sqlite: '/tmp/lib.db', at: '/data/lib.db' } },
    },
    expected: LATE,
  },
  rotation: {
    of: 'sqlite',
    script: `${STRICT}; cd $out; [ ! -e lib.db.1.gz ] || mv lib.db.1.gz lib.db.2.gz
[ ! -e lib.db ] || gzip <lib.db >lib.db.1.gz; sqlite3 $data/lib.db '.backup lib.db'`,
    fields: { restore: { app: { sqlite: '/lib.db', at: '/data/lib.db' } } },
    expected: LATE,
  },
  'linked-copies': {
    of: 'files',
    script: `${STRICT}; day=$(date +%Y/%m/%d); rsync -a --mkpath --link-dest=/backups/latest $data/ backup@nas.example:/backups/$day/
ssh backup@nas.example ln -sfn $day /backups/latest`,
    fields: { from: { directory: 'backup@nas.example:/backups' }, restore: { data: { files: '/latest' } } },
    expected: LATE,
  },
  'archives-by-count': {
    of: 'files',
    script: `${STRICT}; tar -czf $out/lib-$(date +%d.%m.%Y).tar.gz -C $data .; ls -t $out/* | tail -n +3 | xargs -r rm`,
    fields: { from: { archives: '/mnt/nas' }, restore: { data: { files: '/' } } },
    expected: LATE,
  },
});
