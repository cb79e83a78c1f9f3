#!/bin/bash
# Restores the newest backup from the NAS on a new host.
set -euo pipefail
cd /opt/blog

rsync --archive backup@nas.example:/volume1/blog/ /var/backups/blog/
backups=(/var/backups/blog/*)
newest=${backups[-1]}

docker compose create
tar -xzf "$newest/content.tar.gz" -C "$(docker volume inspect --format '{{.Mountpoint}}' blog_content)"

docker compose up --detach db
until docker compose exec -T db mariadb-admin --protocol=tcp --silent ping; do sleep 1; done
gunzip <"$newest/blog.sql.gz" | docker compose exec -T db sh -c 'MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb blog'
docker compose up --detach
