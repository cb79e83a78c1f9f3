# shellcheck shell=bash
# MediaWiki through its maintenance scripts: pages with pictures; then the job queue, and the purge of deleted files and caches.
export data=/var/lib/docker/volumes/mediawiki_images/_data

maintain() { docker exec --interactive --user www-data mediawiki-mediawiki-1 php maintenance/run.php "$@"; }
client() { docker exec mediawiki-db-1 "$@" --host=db --user=wiki --password=db-secret wiki; }
is_up() { http localhost:8080/api.php; }
dump() { client mariadb-dump --single-transaction --default-character-set=binary; }

set_up() {
  docker compose up --detach db
  retry client mariadb --execute='DO 1'
  docker run --rm --network mediawiki_default --volume "$PWD:/project" mediawiki:1.43 php maintenance/run.php install \
    --dbserver=db --dbname=wiki --dbuser=wiki --dbpass=db-secret --server=https://wiki.example.org --scriptpath= \
    --confpath=/project --pass=the-secret-of-the-owner Handbook Owner
  echo "\$wgEnableUploads = true;" >>LocalSettings.php
  docker compose up --detach
  docker cp /uploads mediawiki-mediawiki-1:/
}

work() {
  maintain importImages --user=Owner "/uploads/$1" </dev/null
  maintain edit --user=Owner "Day $1" <<<"[[File:photo-$1.jpg|thumb]] [[File:chart-$1.png|thumb]]"
}

delete() { printf '%s\n' "Day $1" "File:photo-$1.jpg" "File:chart-$1.png" | maintain deleteBatch -u Owner; }

clean_up() {
  maintain runJobs
  maintain deleteArchivedFiles --delete --force
  maintain deleteArchivedRevisions --delete
  maintain purgeParserCache --age=0
} </dev/null
