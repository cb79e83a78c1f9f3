# shellcheck shell=bash
# Runs an application's production and its backup job, in the project's directory on a machine with Docker.
#
# The application's script sets `data`, the path of its files on the host, and defines:
#   set_up     starts and installs it
#   is_up      succeeds if it answers
#   work N     adds the Nth piece of content; /uploads/N has photo-N.jpg and chart-N.png
#   delete N   deletes that content, as a user would
#   clean_up   runs its own maintenance jobs
#   dump       prints the dump of its database server
set -Eeuo pipefail
shopt -s inherit_errexit
trap 'echo "failed: $BASH_COMMAND" >&2; docker compose logs --tail 20 >&2' ERR

project=$(basename "$PWD")
out=/mnt/recorded
dumps=/srv/dumps
step=0

http() { curl --silent --show-error --fail --globoff "$@"; }
field() { grep --only-matching --perl-regexp "\"$1\": ?\"?\K[^\",}]+" | sed -n 1p; }
work_more() { work $((++step)); }

retry() {
  for _ in {1..300}; do
    if "$@" &>/dev/null; then return; fi
    sleep 1
  done
  "$@"
}

# Five weeks of use. Only the times of files are set back: rows and the nights that follow have the real time.
make_history() {
  mkdir --parents $out/clone $dumps
  set_up
  find . -maxdepth 1 -type f -exec cp --target-directory=$out/clone {} +
  dump >/srv/staging.sql
  for age in 35 30 25 21 14 7 3 1; do
    work_more
    if ((age == 14)); then clean_up; fi
    find "${data:?}" -ignore_readdir_race -mmin -600 -exec touch --no-create --no-dereference --date="$age days ago" {} +
  done
}

# The first half of the backup job. Users write after the manifest, and again after the dump.
# The arguments are a command that runs between the manifest and the dump.
prepare_backup() {
  swarm-drill manifest --output $dumps/manifest.json.gz
  "$@"
  work_more
  dump >"$dumps/$project.sql"
  work_more
}

# The second half: REPOSITORY [PATTERN TO EXCLUDE].
back_up() {
  [ -d "$1" ] || cp --archive /mnt/empty-repository "$1"
  restic --quiet --no-cache --repo "$1" backup ${2:+"--exclude=$data/$2"} "$data" $dumps
}

# Deletes one old piece of content, and a recent one.
delete_and_clean_up() {
  delete "$1"
  delete $((step - 2))
  clean_up
}

night() {
  work_more
  case $1 in
    2) for old in 2 5; do delete $old; done ;;
    3) clean_up ;;
    4) delete_and_clean_up 4 ;;
  esac
  if (($1 == 5)); then prepare_backup delete_and_clean_up 6; else prepare_backup; fi
  back_up /srv/backup
  cp --archive /srv/backup "$out/night-$1"
}

# Writes one backup into a new repository, its argument. It excludes the key files, and has the dump of a staging database: the same
# schema, and no content.
faulty_job() {
  mv "$dumps/$project.sql" /srv/production.sql
  cp /srv/staging.sql "$dumps/$project.sql"
  back_up "$1" '*.key'
  mv /srv/production.sql "$dumps/$project.sql"
}
