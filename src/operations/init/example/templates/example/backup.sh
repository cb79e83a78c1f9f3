#!/bin/sh
# The backup job under test. It runs in the backup service.
set -eu
now=$(date -u +%Y-%m-%dT%H-%M-%SZ)

pg_dump --file="/backups/shop-$now.sql" shop
tar -czf "/backups/uploads-$now.tar.gz" -C /uploads .
