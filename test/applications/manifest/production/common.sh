# shellcheck shell=bash
# Runs an application's production and its backup job, in the project's directory on a machine with Docker.
#
# The application's script sets `data`, the path of its files on the host, and defines:
#   set_up     starts and installs it
#   is_up      succeeds if it answers
#   work N     adds the Nth piece of content; /uploads/N has photo-N.jpg and chart-N.png
#   delete N   deletes that content, as a user would
#   clean_up   runs its own maintenance jobs
#   dump       prints the dump of its database server, if it has one
set -Eeuo pipefail
shopt -s inherit_errexit
trap 'echo "failed: $BASH_COMMAND" >&2; docker compose logs --tail 20 >&2' ERR

project=$(basename "$PWD")
out=/mnt/recorded
dumps=/srv/dumps
step=0

http() { curl --silent --show-error --fail --globoff "$@"; }
field() { grep --only-matching --perl-regexp "\"$1\": ?\"?\K[^\",}]+" | sed -n 1p; }
has_dump() { declare -F dump >/dev/null; }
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
  if has_dump; then dump >/srv/staging.sql; fi
  for age in 35 30 25 21 14 7 3 1; do
    work_more
    if ((age == 14)); then clean_up; fi
    find "${data:?}" -ignore_readdir_race -mmin -600 -exec touch --no-create --no-dereference --date="$age days ago" {} +
    if ((age == 21)); then cp --archive "$data" /srv/stale; fi
  done
}

# The first half of the backup job. Users write after the manifest, and again after the dump.
# The arguments are a command that runs between the manifest and the dump.
prepare_backup() {
  swarm-drill manifest --output $dumps/manifest.json.gz
  "$@"
  work_more
  if has_dump; then
    dump >"$dumps/$project.sql"
    work_more
  fi
}

# The second half, for each tool: REPOSITORY [PATTERN TO EXCLUDE].
with_restic() {
  [ -d "$1" ] || cp --archive /mnt/empty-repository "$1"
  restic --quiet --no-cache --repo "$1" backup ${2:+"--exclude=$data/$2"} "$data" $dumps
}

with_tar() {
  local now
  now=$(date +%F_%H%M%S)
  mkdir --parents "$1"
  cp --archive $dumps/manifest.json.gz "$1/manifest-$now.json.gz"
  if has_dump; then gzip <"$dumps/$project.sql" >"$1/$project-$now.sql.gz"; fi
  tar --create --gzip --numeric-owner ${2:+"--exclude=./$2"} --file "$1/$(basename "${data%/_data}")-$now.tar.gz" --directory "$data" .
}

back_up() { "with_${tool:?}" "$@"; }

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

# Faulty jobs. Each writes one backup into a new repository, its first argument.

exclude() { back_up "$1" "$2"; }

# The job reads a snapshot of the files that nobody has renewed for three weeks.
stale_files() {
  export data dumps project tool
  unshare --mount bash -ec "$(declare -f); mount --bind /srv/stale $data; back_up $1"
}

# The job archives a copy that it has made with `cp -r`.
without_owners() {
  mkdir /srv/copy
  cp --recursive --preserve=timestamps "$data" "/srv/copy/$(basename "${data%/_data}")"
  data=/srv/copy/$(basename "${data%/_data}") back_up "$1"
}

# The job dumps a staging database: the same schema, and no content.
other_database() {
  mv "$dumps/$project.sql" /srv/production.sql
  cp /srv/staging.sql "$dumps/$project.sql"
  back_up "$1"
  mv /srv/production.sql "$dumps/$project.sql"
}

# REPOSITORY SERVICE MOUNT DIRECTORY: an override file that is not in git moves a directory to its own volume, `moved`.
undeclared_volume() {
  local volume=/var/lib/docker/volumes/${project}_moved/_data
  echo "{ services: { $2: { volumes: ['moved:$3/$4'] } }, volumes: { moved: {} } }" >compose.override.yml
  docker compose stop "$2"
  docker compose create "$2"
  cp --archive "$data/$4/." "$volume"
  find "${data:?}/${4:?}" -mindepth 1 -delete
  docker compose start "$2"
  retry is_up
  swarm-drill manifest --output $dumps/manifest.json.gz
  if has_dump; then dump >"$dumps/$project.sql"; fi
  back_up "$1"
}
