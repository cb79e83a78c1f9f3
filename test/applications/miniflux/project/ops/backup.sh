#!/bin/bash
set -euo pipefail
PGPASSWORD=$(cat /run/secrets/db_password)
AWS_SECRET_ACCESS_KEY=$(cat /run/secrets/s3_password)
export PGPASSWORD AWS_SECRET_ACCESS_KEY

restic backup --host feeds --stdin-filename miniflux.sql --stdin-from-command -- \
  pg_dump --host db --username miniflux miniflux
restic forget --keep-daily 7 --keep-weekly 4 --prune
