#!/bin/bash
# Starts CouchDB with the account and the folder of its official image.
set -euo pipefail
mkdir -p /opt/couchdb/data
cat >"$(dirname "$(find /opt/couchdb -name default.ini)")/local.ini" <<END
[couchdb]
database_dir = /opt/couchdb/data
view_index_dir = /opt/couchdb/data
[chttpd]
bind_address = any
[admins]
$COUCHDB_USER = $COUCHDB_PASSWORD
END
exec "$@"
