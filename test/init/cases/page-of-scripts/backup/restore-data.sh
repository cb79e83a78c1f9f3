#!/usr/bin/env bash
set -euo pipefail

LIVE="/srv/home-archive"
COPIES="/mnt/backup/home-archive"

if [[ -z "${1:-}" ]]; then
  echo "Uso: $0 <data_della_copia>, per esempio 2024-03-09_0415"
  exit 1
fi

FROM="$COPIES/$1/runtime"
if [[ ! -d "$FROM" ]]; then
  echo "Manca $FROM"
  exit 1
fi

read -p "Sovrascrivo i dati? (yes) " REPLY
[[ "$REPLY" == "yes" ]] || exit 1

rsync -aHAX --delete "$FROM/" "$LIVE/runtime/"
