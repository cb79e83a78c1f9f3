#!/bin/bash
# Starts Postgres as TimescaleDB's image does: the library is in the default configuration, so it is loaded with any command.
echo "shared_preload_libraries = 'timescaledb'" >>/usr/share/postgresql/17/postgresql.conf.sample
exec /usr/local/bin/docker-entrypoint.sh "$@"
