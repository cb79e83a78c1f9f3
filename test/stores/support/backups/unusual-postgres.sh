#!/bin/bash
# Dumps of a real Postgres that differs from the official images: other locales, no encoding, and extensions in their own schemas.
export PATH=/usr/lib/postgresql/17/bin:$PATH PGDATA=/tmp/data PGUSER=postgres
chmod 777 /out
as_postgres() { setpriv --reuid=postgres --regid=postgres --clear-groups "$@"; }
run() { psql --quiet --set=ON_ERROR_STOP=1 "$1"; }
for name in de_DE sv_SE fr_CA; do localedef -i $name -f UTF-8 $name.UTF-8; done
as_postgres initdb --locale=en_US.utf8 >/dev/null
as_postgres pg_ctl --silent --wait --options='-c shared_preload_libraries=timescaledb' --log=/tmp/log start

createdb --template=template0 --locale=de_DE.UTF-8 laden
run laden <<'END'
CREATE COLLATION quebec (locale = 'fr_CA.UTF-8');
CREATE TABLE kunden (name text PRIMARY KEY, namn text COLLATE "sv_SE", nom text COLLATE quebec);
INSERT INTO kunden VALUES ('Öl', 'Öl', 'Öl'), ('Zug', 'Zug', 'Zug');
END
pg_dumpall --file=/out/cluster.sql
pg_dump --format=custom --file=/out/collations.dump laden

createdb --template=template0 --locale=C --encoding=SQL_ASCII bytes
run bytes <<<"CREATE TABLE notes AS SELECT E'\\xd6l'::text AS body"
pg_dump --file=/out/bytes.sql bytes

createdb gis
run gis <<'END'
CREATE SCHEMA gis;
CREATE EXTENSION postgis SCHEMA gis;
CREATE TABLE places AS SELECT gis.ST_Point(n, 50) AS spot FROM generate_series(1, 20) AS n;
END
pg_dump --file=/out/gis.sql gis

createdb series
run series <<'END'
CREATE SCHEMA series;
CREATE EXTENSION timescaledb SCHEMA series;
CREATE TABLE readings (at int NOT NULL);
SELECT series.create_hypertable('readings', 'at', chunk_time_interval => 10);
INSERT INTO readings SELECT generate_series(1, 50);
END
pg_dump --format=custom --file=/out/series.dump series 2>/dev/null
pg_dump series 2>/dev/null | sed -E 's/^(timescaledb_version\t)[0-9.]+/\12.14.2/' >/out/older.sql
as_postgres pg_ctl --silent --wait stop
