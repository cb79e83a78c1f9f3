#!/usr/bin/env bash
set -euo pipefail

# Usage: ./scripts/sql/load_dump.sh backup/live_dump.sql

HERE="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
TOP="$(cd "${HERE}/../.." && pwd)"
cd "${TOP}"

DUMP="${1:-backup/live_dump.sql}"
COMPOSE_FILE="${COMPOSE_FILE:-docker-compose.yml}"
SERVER="${SERVER:-db}"

if [[ ! -f "${DUMP}" ]]; then
  echo "There is no ${DUMP}"
  exit 1
fi

docker compose -f "${COMPOSE_FILE}" up -d "${SERVER}"

SECRET="$(docker compose -f "${COMPOSE_FILE}" exec -T "${SERVER}" printenv MYSQL_ROOT_PASSWORD)"
SCHEMA="$(docker compose -f "${COMPOSE_FILE}" exec -T "${SERVER}" printenv MYSQL_DATABASE)"
if [[ -z "${SECRET}" || -z "${SCHEMA}" ]]; then
  echo "The container knows no password, or no database."
  exit 1
fi

docker compose -f "${COMPOSE_FILE}" exec -T "${SERVER}" sh -c "mariadb -uroot -p\"${SECRET}\" -e 'DROP DATABASE IF EXISTS ${SCHEMA}; CREATE DATABASE ${SCHEMA};'"
docker compose -f "${COMPOSE_FILE}" exec -T "${SERVER}" sh -c "mariadb -uroot -p\"${SECRET}\" ${SCHEMA}" < "${DUMP}"
