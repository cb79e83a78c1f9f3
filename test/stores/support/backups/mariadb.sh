#!/bin/bash
# A MariaDB that mariadb-backup backs up in full and twice in increments, into folders and as streams. Each has a further row of `late`.
export MARIADB_ROOT_PASSWORD=tulip-secret-5 MYSQL_PWD=tulip-secret-5
docker-entrypoint() { env -u MYSQL_PWD /usr/local/bin/docker-entrypoint.sh "$@"; }
docker-entrypoint mariadbd >/tmp/mariadb.log 2>&1 &
until mariadb-admin --protocol=tcp ping 2>/dev/null; do sleep 0.3; done
mariadb -e 'CREATE DATABASE shop; USE shop; CREATE TABLE orders SELECT seq AS id FROM seq_1_to_5000; CREATE TABLE late (id int)'
mkdir -p /out/folders /out/streams
before=
for name in full inc-1 inc-2; do
  # The checkpoint moves on only when the pages are written.
  mariadb -e 'INSERT INTO shop.late VALUES (1); SET GLOBAL innodb_max_dirty_pages_pct = 0, innodb_max_dirty_pages_pct_lwm = 0.001'
  sleep 3
  options=(--backup --user=root "--password=$MYSQL_PWD")
  mariadb-backup "${options[@]}" "--target-dir=/out/folders/$name" ${before:+"--incremental-basedir=/out/folders/$before"} 2>/tmp/backup.log
  mariadb-backup "${options[@]}" --stream=xbstream "--extra-lsndir=/tmp/$name" ${before:+"--incremental-basedir=/tmp/$before"} 2>/tmp/backup.log |
    gzip -1 >"/out/streams/$name.xb.gz"
  before=$name
done
