#!/bin/bash
# Repositories of pgBackRest and Barman into which two servers have archived. All begin with a backup of production, and then 10 orders.
PATH=/usr/lib/postgresql/17/bin:$PATH
data=/var/lib/postgresql/data
as() { setpriv --reuid=postgres --regid=postgres --init-groups env HOME=/tmp "$@"; }
sql() { as psql -qXAt -v ON_ERROR_STOP=1 shop -c "$1"; }
mkdir -p /etc/pgbackrest /srv/repos/pgbackrest /srv/repos/barman/db/incoming /run/postgresql "$data"
cat >/etc/pgbackrest/pgbackrest.conf <<END
[global]
repo1-path=/srv/repos/pgbackrest
repo1-retention-full=9
log-level-file=off
start-fast=y
[shop]
pg1-path=$data
END
cat >/etc/barman.conf <<END
[barman]
barman_user = postgres
barman_home = /srv/repos/barman
log_file = /tmp/barman.log
compression = gzip
immediate_checkpoint = true
[db]
conninfo = dbname=postgres
streaming_conninfo = dbname=postgres
backup_method = postgres
archiver = on
END
chown -R postgres: /srv/repos /run/postgresql /var/lib/postgresql

start() { as pg_ctl -D "$data" -l /tmp/postgres.log -o '-c fsync=off' start; }
archive() {
  sql 'SELECT pg_switch_wal()'
  while compgen -G "$data/pg_wal/archive_status/*.ready" >/dev/null; do sleep 0.2; done
  as barman archive-wal db
}
stop() { as pg_ctl -D "$data" stop && as barman archive-wal db; }
order() { sql "INSERT INTO orders SELECT generate_series(1, $1)" && archive; }
back_up() { as pgbackrest --stanza=shop --type=full backup && as barman backup db && archive; }
keep() { cp -a /srv/repos "/out/$1"; }
use() { rm -r "$data" && cp -a "/srv/$1" "$data"; }
start_over() { rm -r /srv/repos && cp -a /srv/first /srv/repos && use production; }
restore() { find "$data" -mindepth 1 -delete && as pgbackrest --stanza=shop restore "$@" && start; }
promoted() { until [ "$(sql 'SELECT pg_is_in_recovery()')" = f ]; do sleep 0.2; done; }

as initdb --no-sync --wal-segsize=1 "$data"
echo "host all all all scram-sha-256" >>"$data/pg_hba.conf"
cat >>"$data/postgresql.conf" <<END
archive_mode = on
archive_command = 'pgbackrest --stanza=shop archive-push %p && cp %p /srv/repos/barman/db/incoming/%f'
END
start
as createdb shop
sql 'CREATE TABLE orders (id int)'
as pgbackrest --stanza=shop stanza-create
archive
back_up
order 10
stop
cp -a "$data" /srv/production
cp -a /srv/repos /srv/first

# A trial restore has production's settings and its backup job. Production goes on, to 1,010 orders.
restore
promoted
order 1
back_up
stop
sleep 2
use production
start
order 1000
keep stray
back_up
stop
keep stray-then-backup

# A standby takes over, and gets to 110 orders.
start_over
restore --type=standby
as pg_ctl -D "$data" promote
order 100
stop
keep failover

# The owner goes back to before a mistake and before the newest backup, and gets to 15 orders.
start_over
start
sql "SELECT pg_create_restore_point('before')"
order 1000
back_up
stop
first=$(basename "$(compgen -G '/srv/repos/pgbackrest/backup/shop/*F' | sort | sed -n 1p)")
restore --set="$first" --type=name --target=before --target-action=promote
promoted
order 5
stop
keep rewind
