#!/bin/bash
# A Postgres with $ROWS rows of a kilobyte, which pgBackRest and Barman back up. The table `late` is only in the WAL after the last backup: a row in each file.
PATH=/usr/lib/postgresql/17/bin:$PATH
data=/var/lib/postgresql/data
as() { setpriv --reuid=postgres --regid=postgres --init-groups env HOME=/tmp "$@"; }
sql() { as psql -qX -v ON_ERROR_STOP=1 shop -c "$1"; }
mkdir -p /etc/pgbackrest /out/pgbackrest /out/barman/db/incoming /run/postgresql "$data"
cat >/etc/pgbackrest/pgbackrest.conf <<END
[global]
repo1-path=/out/pgbackrest
repo1-retention-full=2
compress-type=lz4
log-level-file=off
start-fast=y
[shop]
pg1-path=$data
END
cat >/etc/barman.conf <<END
[barman]
barman_user = postgres
barman_home = /out/barman
log_file = /tmp/barman.log
compression = gzip
immediate_checkpoint = true
[db]
conninfo = dbname=postgres
streaming_conninfo = dbname=postgres
backup_method = postgres
archiver = on
END
chown -R postgres: /out/* /run/postgresql "$data"
chmod 755 /out
as initdb "$data"
echo "host all all all scram-sha-256" >>"$data/pg_hba.conf"
as pg_ctl -D "$data" -l /tmp/postgres.log -o '-c fsync=off' start
as createdb shop
sql "CREATE UNLOGGED TABLE orders (id int, note text); ALTER TABLE orders SET LOGGED; CREATE TABLE late (id int)"
sql "INSERT INTO orders SELECT n, repeat(md5(n::text), 31) FROM generate_series(1, $ROWS) n"
sql CHECKPOINT
sql "ALTER SYSTEM SET archive_mode = on"
sql "ALTER SYSTEM SET archive_command = 'pgbackrest --stanza=shop archive-push %p && cp %p /out/barman/db/incoming/%f'"
as pg_ctl -D "$data" -l /tmp/postgres.log -o '-c fsync=off' restart
as pgbackrest --stanza=shop stanza-create
archived() {
  sql 'SELECT pg_switch_wal()'
  while compgen -G "$data/pg_wal/archive_status/*.ready" >/dev/null; do sleep 0.2; done
  as barman archive-wal db
}
as pgbackrest --stanza=shop --type=full backup
sql "UPDATE orders SET note = 'changed' WHERE id <= 100"
as pgbackrest --stanza=shop --type=incr backup
archived
as barman backup db
for n in 1 2 3 4; do
  sql "INSERT INTO late VALUES ($n)"
  archived
done
as barman check-backup db latest
as pg_ctl -D "$data" -m immediate stop
