#!/bin/bash
# Nightly backup of the database and the media volume.
set -euo pipefail

PGPASSWORD=$(cat /run/secrets/db_password)
export PGPASSWORD

mkdir -p /dumps
trap 'rm -f /dumps/*' EXIT
pg_dump --host db --username shop shop | gzip --rsyncable >"/dumps/shop-$(date +%F).sql.gz"

restic cat config >/dev/null 2>&1 || restic init
restic backup --host shop /dumps /media
restic forget --keep-daily 7 --keep-weekly 4 --prune
