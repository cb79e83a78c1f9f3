#!/bin/sh
# The backup job under test. It runs in the backup service.
set -eu
now=$(date -u +%Y-%m-%dT%H-%M-%SZ)

# A backup gets its name only when it is complete.
pg_dump --file=/backups/unfinished shop
mv /backups/unfinished "/backups/shop-$now.sql"
tar -czf /backups/unfinished -C /uploads .
mv /backups/unfinished "/backups/uploads-$now.tar.gz"

# Only a job that got this far deletes old backups.
find /backups -type f -mtime +30 -delete
