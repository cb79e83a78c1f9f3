#!/usr/bin/env bash
# Usage: scripts/backup.sh [daily|weekly|monthly]
set -euo pipefail
KIND="${1:-daily}"
declare -A KEPT=([daily]=7 [weekly]=4 [monthly]=12)
cd "$(dirname "${BASH_SOURCE[0]}")/.."
mkdir -p "backups/$KIND"

FILES=(-f docker-compose.yml -f docker-compose.prod.yml)
NAME="$KIND/backup_$(date -u +%Y%m%dT%H%M%SZ)"
docker compose "${FILES[@]}" exec -T db pg_dump -U shop -Fc -f "/backups/$NAME.pgcustom"
echo "{\"description\":\"cron-$KIND\"}" > "backups/$NAME.meta.json"

mapfile -t NEWEST < <(ls -t "backups/$KIND"/*.pgcustom)
for old in "${NEWEST[@]:${KEPT[$KIND]}}"; do
  rm -f "$old" "${old%.pgcustom}.meta.json"
done
