#!/usr/bin/env bash
set -euo pipefail

TOP="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
set -a; source "$TOP/deploy/.env"; set +a
mkdir -p "$RUNTIME"

for one in "$TOP/stacks"/*; do
  [[ -f "$one/docker-compose.yml" ]] || continue
  (cd "$one" && docker compose pull || true)
  (cd "$one" && docker compose up -d)
done
"$TOP/deploy/healthcheck.sh"
