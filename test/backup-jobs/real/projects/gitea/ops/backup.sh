#!/bin/bash
# Nightly backup to the NFS share. Gitea is stopped meanwhile, so that repositories and database match.
set -euo pipefail
cd "$(dirname "$0")/.."

work=$(mktemp -d)
trap 'rm -r "$work"; docker compose start server' EXIT
docker compose stop server

docker compose exec -T db pg_dump --username gitea gitea | gzip >"$work/gitea.sql.gz"
tar -czf "/mnt/backup/gitea-$(date +%Y%m%d-%H%M%S).tar.gz" data -C "$work" gitea.sql.gz
find /mnt/backup -name 'gitea-*.tar.gz' -mtime +14 -delete
