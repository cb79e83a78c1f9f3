#!/bin/bash
# A base backup of Postgres without orders, and a WAL archive in which each of five segments adds 100.
PATH=/usr/lib/postgresql/17/bin:$PATH
data=/var/lib/postgresql/data
as() { setpriv --reuid=postgres --regid=postgres --init-groups env HOME=/tmp PGUSER=shop "$@"; }
mkdir -p /run/postgresql "$data" /out/wal
chown postgres: /run/postgresql "$data" /out/wal
as initdb --auth=trust --username=shop --no-sync --wal-segsize=1 "$data"
as pg_ctl -D "$data" -l /tmp/postgres.log -o "-c fsync=off -c archive_mode=on -c archive_command='install -m 644 %p /out/wal/%f'" start
as createdb shop
as psql -X shop -c 'CREATE TABLE orders (id int)'
as pg_basebackup -D - -Ft -X fetch -c fast >/out/base.tar
for _ in 1 2 3 4 5; do as psql -X shop -c 'INSERT INTO orders SELECT generate_series(1, 100)' -c 'SELECT pg_switch_wal()'; done
as pg_ctl -D "$data" stop
