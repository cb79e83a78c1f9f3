#!/bin/bash
# Starts MongoDB as its official image does: a first server that only the container can reach creates the account, and ends.
set -euo pipefail
case $1 in -*) set -- mongod "$@" ;; esac
user=${MONGO_INITDB_ROOT_USERNAME:-$(cat "${MONGO_INITDB_ROOT_USERNAME_FILE:-/dev/null}")}
password=${MONGO_INITDB_ROOT_PASSWORD:-$(cat "${MONGO_INITDB_ROOT_PASSWORD_FILE:-/dev/null}")}
mkdir -p /data/db
if [ -n "$user" ] && [ ! -e /data/db/WiredTiger ]; then
  mongod --bind_ip 127.0.0.1 --fork --logpath /tmp/first.log
  NAME=$user WORD=$password mongosh --quiet admin --eval 'db.createUser({ user: process.env.NAME, pwd: process.env.WORD, roles: ["root"] })'
  for file in /docker-entrypoint-initdb.d/*.js; do [ ! -e "$file" ] || mongosh --quiet "${MONGO_INITDB_DATABASE:-test}" "$file"; done
  mongod --shutdown
fi
exec "$@" ${user:+--auth} --bind_ip_all
