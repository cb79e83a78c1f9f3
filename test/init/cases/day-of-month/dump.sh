#!/bin/sh
# Next month overwrites it.
OUT=/opt/mysql/backup/backup-$(date +%d).sql.gz
mariadb-dump -h $MYSQL_SERVER -u root -p$MYSQL_ROOT_PASSWORD --databases $MYSQL_DATABASE | gzip -9 > $OUT
