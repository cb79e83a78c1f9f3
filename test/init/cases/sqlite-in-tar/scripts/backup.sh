#!/usr/bin/env bash
set -euo pipefail
mkdir -p backups
docker compose exec -T trainer sh -c 'tar -C /data -czf - .' > "backups/sqlite_$(date +%Y%m%d_%H%M%S).tar.gz"
