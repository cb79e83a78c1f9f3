#!/bin/bash
# Tar files of a Postgres data directory with 500 orders: copied while the server runs, by pg_basebackup, and after a shutdown.
PATH=/usr/lib/postgresql/17/bin:$PATH
data=/var/lib/postgresql/data
as() { setpriv --reuid=postgres --regid=postgres --init-groups env HOME=/tmp PGUSER=shop "$@"; }
mkdir -p /run/postgresql "$data"
chown postgres: /run/postgresql "$data"
as initdb --auth=trust --username=shop --no-sync --wal-segsize=1 "$data"
as pg_ctl -D "$data" -l /tmp/postgres.log -o '-c fsync=off -c autovacuum=off' start
as createdb shop
as psql -X shop -c 'CREATE TABLE orders AS SELECT generate_series(1, 500) AS id' -c CHECKPOINT
copy() { tar --create --directory "$data" --file "$@" . || [ $? = 1 ]; }
copy /out/live.tar
copy /out/without-pid.tar --exclude postmaster.pid
as pg_basebackup -D - -Ft -X fetch -c fast >/out/base.tar
as pg_ctl -D "$data" stop
copy /out/cold.tar
