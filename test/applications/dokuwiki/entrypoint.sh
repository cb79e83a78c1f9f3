#!/bin/bash
# Prepares /storage as the makers' image does: the folders of the data, and a link to each extension that comes with the image.
set -euo pipefail
core=/var/lib/dokuwiki

mkdir -p /storage/conf /storage/data /storage/lib/plugins /storage/lib/tpl
cp --recursive --update=none $core/data.core/. /storage/data/
for kind in plugins tpl; do
  ln --symbolic --force --target-directory="/storage/lib/$kind" "$core/lib/$kind.core"/*/
done

find /storage ! -user www-data -exec chown --no-dereference www-data:www-data {} +
exec "$@"
