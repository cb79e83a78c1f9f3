#!/bin/bash
# Runs Apache as the first process of a container.
set -e
# shellcheck disable=SC1091 # it is in the image
. /etc/apache2/envvars
mkdir -p "$APACHE_RUN_DIR" "$APACHE_LOCK_DIR"
rm -f "$APACHE_PID_FILE"
exec apache2 -DFOREGROUND "$@"
