# shellcheck shell=bash
# DokuWiki through its API: pages with pictures; then a purge of the cache, and a rebuild of the search index.
data=/var/lib/docker/volumes/dokuwiki_storage/_data

php() { docker exec --user www-data dokuwiki-dokuwiki-1 php "$@"; }
api() { http --user owner:owner-secret "localhost:8080/lib/exe/jsonrpc.php/core.$1" --json @- <<<"$2"; }
is_up() { http localhost:8080/VERSION; }

set_up() {
  docker compose up --detach
  retry is_up
  { echo '<?php' && printf "\$conf['%s'] = '%s';\n" title Handbook useacl 1 superuser @admin remote 1 remoteuser @admin; } >$data/conf/local.php
  echo '* @ALL 1' >$data/conf/acl.auth.php
  echo "owner:$(php -r 'echo password_hash("owner-secret", PASSWORD_BCRYPT, ["cost" => 4]);'):Owner:owner@example.org:admin,user" >$data/conf/users.auth.php
  chown --recursive --reference=$data/conf $data/conf
  api savePage '{"page": "start", "text": "[[journal:day-1]] [[journal:day-3]]"}'
}

work() {
  for file in "/uploads/$1"/*; do
    api saveMedia "{\"media\": \"journal:${file##*/}\", \"base64\": \"$(base64 --wrap=0 "$file")\"}"
  done
  api savePage "{\"page\": \"journal:day-$1\", \"text\": \"====== Day $1 ======\n{{photo-$1.jpg?300}} {{chart-$1.png}}\"}"
  http "localhost:8080/doku.php?id=journal:day-$1" --output /dev/null
}

delete() {
  api savePage "{\"page\": \"journal:day-$1\", \"text\": \"\"}"
  api deleteMedia "{\"media\": \"journal:photo-$1.jpg\"}"
}

# DokuWiki never expires its cache: that is left to a cron job.
clean_up() {
  find $data/data/cache -mindepth 2 -type f -delete
  php bin/indexer.php --clear --quiet
}
