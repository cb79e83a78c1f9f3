# fills a fresh database
docker compose -f db-tools.yaml up -d --wait db
docker compose -f db-tools.yaml exec -it db /bin/bash -c 'psql -U $POSTGRES_USER -d $POSTGRES_DB < /backup/all-rows.sql'
docker compose -f db-tools.yaml down
docker compose up -d
