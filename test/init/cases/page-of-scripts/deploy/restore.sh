#!/usr/bin/env bash
set -euo pipefail

TOP="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"

for one in "$TOP/stacks"/*; do
  [[ -f "$one/docker-compose.yml" ]] || continue
  (cd "$one" && docker compose down --remove-orphans)
done
"$TOP/deploy/deploy.sh"
