#!/bin/bash
TONIGHT="/backup/$(date +%F-%H-%M)"
mkdir -p "$TONIGHT"
docker exec blog_db sh -c 'exec mariadb-dump -uroot -ponly-root blog' > "$TONIGHT/db.sql"
