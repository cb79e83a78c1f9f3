#!/bin/bash
# Run by root's crontab. Keeps a week of backups on this host, and mirrors them to the NAS.
set -euo pipefail
cd /opt/blog

backups=/var/backups/blog
today=$backups/$(date +%F)
mkdir -p "$today"

docker compose exec -T db sh -c 'MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb-dump --user=root --single-transaction blog' |
  gzip >"$today/blog.sql.gz"
tar -czf "$today/content.tar.gz" -C "$(docker volume inspect --format '{{.Mountpoint}}' blog_content)" .

find "$backups" -mindepth 1 -maxdepth 1 -mtime +7 -exec rm -r {} +
rsync --archive --delete "$backups/" backup@nas.example:/volume1/blog/
