#!/bin/bash
# Creates extensions at the first start, as the images of PostGIS and TimescaleDB do.
for database in "$POSTGRES_DB" ${ALSO_IN:-}; do
  for extension in ${PREINSTALLED:-}; do
    psql --username="$POSTGRES_USER" --dbname="$database" --command="CREATE EXTENSION $extension" || exit
  done
done
