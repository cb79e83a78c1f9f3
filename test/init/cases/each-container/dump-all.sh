#!/bin/bash
# For all sites of this machine.
OUT="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)/dumps"
NOW=$(date +%F_%H-%M-%S)
mkdir -p $OUT

docker volume ls -q | while read -r name; do
    [[ $name == *_db ]] || continue
    SERVER=$(docker ps --filter volume=$name --format "{{.Names}}")
    [ -n "$SERVER" ] || continue
    docker exec $SERVER mariadb-dump -u root --password=only-root blog > $OUT/${SERVER}_backup_$NOW.sql || echo "$SERVER failed"
done
