#!/usr/bin/env bash
set -euo pipefail
SCHEMA=${SCHEMA:-blog}
PICTURES=${PICTURES:-public/uploads}
TO=${TO:-backups}
NOW=$(date +%Y%m%d_%H%M%S)

mkdir -p "$TO"
mariadb-dump -h 127.0.0.1 -P "${PORT:-3307}" -u root ${PASS:+-p$PASS} \
  --single-transaction "$SCHEMA" | gzip > "$TO/${SCHEMA}_${NOW}.sql.gz"
if [ -d "$PICTURES" ]; then
  tar -czf "$TO/uploads_${NOW}.tar.gz" "$PICTURES"
fi
