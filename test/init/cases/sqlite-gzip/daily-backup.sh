#!/bin/bash
docker exec -it shelf_web python -m sqlite3 /data/notes.db "VACUUM INTO '/tmp/$$.sqlite3'"
docker cp shelf_web:/tmp/$$.sqlite3 copy.sqlite3
gzip copy.sqlite3
s3cmd put copy.sqlite3.gz s3://example-backups/shelf/`date +%F`.sqlite3.gz
rm copy.sqlite3.gz
