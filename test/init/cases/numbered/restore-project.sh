#!/bin/bash
# ==========================================================
# Brings back one part of one project.
# Go to its folder first, e.g. cd /etc/docker-compose/numbered/
# Usage: restore-project {STORE}
# Example: restore-project '/mnt/backup'
# ==========================================================
MACHINE="$(hostname)"
export PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
set -euo pipefail
trap 'echo "❌ Gave up in line $LINENO"; exit 1' ERR
PROJECT=$(basename "$PWD")
STORE="${1:-"/mnt/backup"}/${MACHINE}/${PROJECT}"
ENGINE=$(docker info --format '{{ .DockerRootDir }}')
if [ ! -d "$STORE" ]; then
	echo "❌ $STORE is missing"
	exit 1
fi

declare -a SETTINGS DUMPS TARS
declare -A MENU
n=1
for path in "$STORE"/*"$PROJECT"*; do
	name=$(basename "$path")
	if [[ "$name" == *.compose.tar.gz ]]; then
		SETTINGS+=("$name")
	elif [[ "$name" == *.postgredump.sql.gz ]]; then
		DUMPS+=("$name")
	elif [[ "$name" == *.volume.tar.gz ]]; then
		TARS+=("$name")
	fi
done

offer() {
	echo "$1:"
	shift
	for one in "$@"; do
		printf "  [%02d] %s\n" "$n" "$one"
		MENU[$n]="$STORE/$one"
		((n++))
	done
}
offer Settings "${SETTINGS[@]}"
offer Postgres "${DUMPS[@]}"
offer Volumes "${TARS[@]}"

read -r -p "❓ Which backup shall come back? " TYPED
PICKED="${MENU[$((10#$TYPED))]}"
PART=$(basename "$PICKED" | sed -E 's/^[^.]+\.([^.]+)\..*/\1/')

if [[ "$PICKED" == *.compose.tar.gz ]]; then
	tar -xzf "$PICKED" -C "$PWD"
elif [[ "$PICKED" == *postgredump* ]]; then
	docker compose up -d --wait "$PART"
	BASE=$(docker compose exec "$PART" sh -c 'echo "$POSTGRES_DB"')
	ROLE=$(docker compose exec "$PART" sh -c 'echo "$POSTGRES_USER"')
	gunzip -c "$PICKED" | docker compose exec -T "$PART" psql -U "$ROLE" -d "$BASE"
elif [[ "$PICKED" == *.volume.tar.gz ]]; then
	INTO=${ENGINE}/volumes/${PART}
	if [ -d "$INTO" ]; then
		read -r -p "Remove the old $INTO? (y/n): " SURE
		[[ "$SURE" == "y" || "$SURE" == "Y" ]] || exit 1
		rm -rf "$INTO"
	fi
	mkdir -p "$INTO"
	sudo tar -xzf "$PICKED" -C "$INTO"
fi
echo "✅ $PICKED is back"
