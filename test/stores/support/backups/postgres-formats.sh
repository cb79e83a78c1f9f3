#!/bin/bash
# One Postgres database in every format of pg_dump, and with the roles that hosted services document.
PATH=/opt/postgres/bin:/usr/lib/postgresql/17/bin:$PATH
export PGHOST=/tmp PGUSER=postgres
as() { setpriv --reuid=postgres --regid=postgres --init-groups env HOME=/tmp "$@"; }
sql() { psql -qX -v ON_ERROR_STOP=1 "$1"; }
chmod 1777 /tmp
as initdb --username=postgres --encoding=UTF8 --locale=C.UTF-8 /tmp/data
as pg_ctl -D /tmp/data -l /tmp/postgres.log -o '-c fsync=off -k /tmp' start

createdb shop
sql shop <<'END'
CREATE ROLE shop LOGIN;
CREATE TABLE orders (id serial PRIMARY KEY, note text);
INSERT INTO orders (note) SELECT md5(n::text) FROM generate_series(1, 5000) n;
INSERT INTO orders (note) VALUES (E'a row, and no statement:\nGRANT ALL ON orders TO customer;');
ALTER TABLE orders OWNER TO shop;
END
pg_dump shop >/out/plain.sql
pg_dump --format=custom shop >/out/custom.dump
pg_dump --format=tar shop >/out/archive.tar
pg_dump --format=directory --file /out/directory shop
tar -czf /out/directory.tar.gz -C /out directory
pg_dumpall >/out/cluster.sql

createdb --template shop neon
sql neon <<'END'
CREATE ROLE cloud_admin; CREATE ROLE neon_superuser; CREATE ROLE neondb_owner;
ALTER TABLE orders OWNER TO neondb_owner;
ALTER DEFAULT PRIVILEGES FOR ROLE cloud_admin IN SCHEMA public GRANT ALL ON TABLES TO neon_superuser WITH GRANT OPTION;
END
pg_dump --format=custom neon >/out/neon.dump

createdb --template shop rds
sql rds <<'END'
CREATE ROLE rdsadmin; CREATE ROLE rds_superuser; CREATE ROLE "Report ""Réader""";
GRANT ALL ON SCHEMA public TO rdsadmin WITH GRANT OPTION;
SET ROLE rdsadmin; GRANT USAGE ON SCHEMA public TO rds_superuser; RESET ROLE;
GRANT SELECT (note) ON orders TO "Report ""Réader""", pg_read_all_stats;
END
pg_dump rds >/out/rds.sql

createdb --template shop supabase
sql supabase <<'END'
CREATE ROLE anon; CREATE ROLE authenticated; CREATE ROLE service_role;
ALTER TABLE orders ENABLE ROW LEVEL SECURITY;
CREATE POLICY "Enable read access TO everyone" ON orders FOR SELECT TO anon, authenticated USING (true);
GRANT ALL ON orders TO service_role;
END
# As Supabase's command line writes it: with quotes, and without comments.
pg_dump --quote-all-identifiers supabase | sed '/^--/d' >/out/supabase-cli.sql
as pg_ctl -D /tmp/data -m immediate stop
