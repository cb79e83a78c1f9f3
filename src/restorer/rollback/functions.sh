#!/usr/bin/env bash
# The fixed part of a rollback script. The script defines $subject, $program, $layers, $transient and $attempts before it.
# shellcheck disable=SC2154
set -euo pipefail
now=$(date -u +%Y%m%dT%H%M%SZ)-rollback
holder=swarm-drill.rollback=$subject
held_for=swarm-drill.rollback.container
paused=
saved_ids=

fail() {
  echo "rollback: $*" >&2
  exit 1
}

has_image() {
  docker image inspect "$1" >/dev/null 2>&1
}

# import_python <image>: makes it from the restore's copy of Python. Only a container can read that, and it needs no files to do so.
import_python() {
  local blank id status=0
  blank=$(head -c 1024 /dev/zero | docker import -) || return
  id=$(docker create --mount "type=bind,source=$state/python,target=/python,readonly" "$blank" none) &&
    docker cp "$id:/python/." - | docker import - "$1" || status=1
  docker rm "$id"
  docker image rm "$blank"
  [ $status = 0 ] || docker image rm "$1"
  return $status
}

# Prints an image with Python. The restore's own may have been pruned.
tools() {
  if has_image "$image"; then
    echo "$image"
  elif has_image swarm-drill-rollback || import_python swarm-drill-rollback >/dev/null 2>&1; then
    echo swarm-drill-rollback
  else
    echo python:3.13-slim
  fi
}

# with_input <command> <option>...: runs the program that moves data.
with_input() {
  docker run --rm --interactive --log-driver none --network none --user 0:0 --security-opt label=disable --volume /:/host \
    --entrypoint python3 "$(tools </dev/null)" -I -S -c "$program" "$@" --state="$state" --attempt="$now" "${since[@]}"
}

data() {
  with_input "$@" </dev/null
}

# check <target>...: fails if a restore runs, or if data that was set aside is gone. Prints "done" after a complete rollback.
check() {
  local running
  running=$(docker ps --quiet --filter "name=^/?swarm-drill-restore-$subject\$") || exit 1
  [ -z "$running" ] || fail "a restore of $subject is running. Nothing was changed."
  data check-rollback "${@/#/--item=}" || fail "nothing was changed."
}

# containers <service>...: prints the ids of their containers.
containers() {
  local format='{{.ID}} {{.Label "com.docker.swarm.service.name"}} '
  # A container of `docker run` inherits the project's labels from an image that Compose has built.
  format+='{{if eq (.Label "com.docker.compose.oneoff") "False"}}{{.Label "com.docker.compose.project"}}_{{.Label "com.docker.compose.service"}}{{end}}'
  docker ps --all --no-trunc --format "$format" | awk -v wanted=" $* " 'NF > 1 && index(wanted, " " $2 " ") { print $1 }'
}

# is_gone <container>: true only if the engine answers, and does not have it.
is_gone() {
  local found
  found=$(docker ps --all --quiet --filter "id=$1") && [ -z "$found" ]
}

# needs_stop <mounted volume or path> <is writable> <target> <option>...: the rule by which the restore's plan finds writers.
needs_stop() {
  local mount=$1 writable=$2 target=$3 option is_file=false
  for option in "${@:4}"; do
    case $option in
      --file) is_file=true ;;
      --keep=*) [[ $mount/ != "$target/${option#*=}"/* ]] || return 1 ;;
      --through="$mount") [ "$writable" = false ] || return 0 ;;
    esac
  done
  # Even a read-only mount follows its file or subdirectory when that is set aside.
  [[ $mount == "$target"/* || ($mount == "$target" && ($writable == true || $is_file == true)) ]]
}

# writers <volume or path> <option>...: prints the ids of the running containers that must stop while it changes.
writers() {
  local ids mounts id writable mount
  local format='{{range .Mounts}}{{println $.ID .RW .Name}}{{println $.ID .RW .Source}}{{end}}'
  ids=$(docker ps --quiet) || return
  if ! mounts=$(xargs -r docker container inspect --format "$format" <<<"$ids"); then
    # One may have been removed since it was listed.
    ids=$(docker ps --quiet) && mounts=$(xargs -r docker container inspect --format "$format" <<<"$ids") || return
  fi
  while read -r id writable mount; do
    # This script may run in a container that mounts the project.
    if [ "${id:0:12}" != "$HOSTNAME" ] && needs_stop "$mount" "$writable" "$@"; then echo "$id"; fi
  done <<<"$mounts" | sort -u
}

# stop <container>...: first saves those that Docker deletes when they stop.
stop() {
  local id
  for id in "$@"; do
    [ "$(docker inspect --format '{{.HostConfig.AutoRemove}}' "$id")" = false ] || save "$id"
  done
  [ $# = 0 ] || docker stop "$@" >/dev/null
}

# written <container>: reads its changes, and prints those that are data.
written() {
  local mounts
  mounts=$(docker inspect --format '{{range .Mounts}}{{println .Destination}}{{end}}' "$1") || return
  ignored=${transient// /$'\n'}${mounts:+$'\n'}$mounts awk '
    /./ { all[$0]; sub("/[^/]*$", ""); parents[$0] }
    END {
      count = split(ENVIRON["ignored"], list, "\n")
      for (path in all) {
        isData = !(path in parents)
        for (i = 1; i <= count; i++) if (index(path "/", list[i] "/") == 1) isData = 0
        if (isData) print path
      }
    }'
}

anonymous_volumes() {
  docker inspect --format '{{range .Mounts}}{{println .Name}}{{end}}' "$1" | awk 'length == 64 && !/[^0-9a-f]/'
}

# save_layer <container> <name>: archives the files that it wrote outside its mounts.
save_layer() {
  local changed own missing path
  changed=$(docker diff "$1" | LC_ALL=C sed -n 's|^[AC] /|/|p') && own=$(written "$1" <<<"$changed") || return
  [ -n "$own" ] || return 0
  missing=$({ printf '%s\n\n' "$changed" && docker export "$1"; } | with_input save-files --name="$2") || return
  # An export skips unreadable files. A socket and a file that was deleted since give no archive entry either, and are no loss.
  while IFS= read -r path; do
    [ -z "$(docker cp "$1:$path" - 2>/dev/null | head -c 1 | tr -d '\0')" ] || return
  done < <(grep -Fx -f <(echo "$own") <<<"$missing")
}

# save <container>: saves its writable layer, and keeps its anonymous volumes from being deleted with it.
save() {
  local name volumes volume
  # A second save of a container that Docker is deleting would fail.
  [[ $saved_ids != *"$1"* ]] || return 0
  saved_ids+=" $1"
  if ! name=$(docker inspect --format '{{.Name}}' "$1") || ! volumes=$(anonymous_volumes "$1"); then
    is_gone "$1" || fail "could not inspect container $1. It was not removed."
    return
  fi
  save_layer "$1" "${name:1}" || is_gone "$1" ||
    fail "could not save the files that container ${name:1} wrote outside its mounts, so it was not removed." \
      "Fix the error above, or copy what you need with 'docker cp' and remove the container. Then run this script again."
  for volume in $volumes; do
    [[ " ${targets[*]} " == *" $volume "* ]] ||
      docker create --label "$holder" --label "$held_for=$1" --volume "$volume:/held" "$(tools)" true >/dev/null
  done
}

# stop_project <service>...: stops their containers, and what a killed restore has left running.
stop_project() {
  local ids id
  ids=$(docker ps --all --quiet --filter "label=swarm-drill.restore=$subject")
  # A removal fails if Docker has begun it already.
  for id in $ids; do docker rm --force "$id" >/dev/null 2>&1 || true; done
  ids=$(docker ps --quiet --filter "label=swarm-drill.restore=$subject" --filter status=running)
  [ -z "$ids" ] || fail "the restore has left containers that may still write to the data. Remove them first: ${ids//$'\n'/ }"
  ids=$(containers "$@")
  # shellcheck disable=SC2086
  stop $ids
}

# remove_containers <service>...: spares those in $originals, which an interrupted restore had not replaced yet.
remove_containers() {
  local ids id
  ids=$(containers "$@")
  for id in $ids; do
    [[ $originals != *"$id"* ]] || continue
    save "$id"
    docker rm "$id" >/dev/null || is_gone "$id"
  done
}

save_tasks() {
  local ids id
  ids=$(containers "$@")
  for id in $ids; do save "$id"; done
}

remove_services() {
  local name all
  all=$(docker service ls --format '{{.Name}}')
  for name in $all; do [[ " $* " != *" $name "* ]] || docker service rm "$name" >/dev/null; done
}

update_service() {
  local all
  all=$(docker service ls --format '{{.Name}}')
  if grep -qFx -e "$1" <<<"$all"; then docker service update --detach "$@" >/dev/null; fi
}

# hold_services <service>...: keeps their definitions, and lets no new task start.
hold_services() {
  local name
  for name in "$@"; do update_service "$name" --constraint-add node.id==rollback; done
}

# release_service <service> <option>...
release_service() {
  update_service "$@" --force --constraint-rm node.id==rollback
}

await_tasks() {
  local running
  while true; do
    running=$(docker ps --format '{{.Label "com.docker.swarm.service.name"}}')
    grep -qFx "${@/#/-e}" <<<"$running" || return 0
    # Swarm may wait for a new task before it ends the old one, and removes containers meanwhile.
    containers "$@" | xargs docker stop >/dev/null 2>&1 || sleep 1
  done
}

# stop_writers <volume or path> <option>...: adds their ids to $paused.
stop_writers() {
  local ids
  ids=$(writers "$@")
  paused+=" $ids"
  # shellcheck disable=SC2086
  stop $ids
}

path_of() {
  if [[ $1 == /* ]]; then echo "$1"; else docker volume inspect --format '{{.Mountpoint}}' "$1"; fi
}

# Skips a volume that another container mounts. Saved containers don't count: Docker may not have removed them yet.
set_held_volumes_aside() {
  local ids id volume path saved others
  saved=$(docker ps --all --no-trunc --filter "label=$holder" --format "{{.ID}} {{.Label \"$held_for\"}}" | xargs)
  ids=$(docker ps --all --quiet --filter "label=$holder")
  for id in $ids; do
    volume=$(anonymous_volumes "$id")
    others=$(docker ps --all --no-trunc --filter "volume=$volume" --format '{{.ID}} {{.Names}}' |
      awk -v saved="$saved" '!index(saved, $1) { print $2 }' | xargs)
    if [ -n "$others" ]; then
      echo "left in place: volume $volume (mounted by $others)"
      docker rm "$id" >/dev/null
      continue
    fi
    path=$(path_of "$volume")
    data clear --name="$volume" --path="$path"
    docker rm "$id" >/dev/null
    docker volume rm "$volume" >/dev/null 2>&1 || true
  done
}

# provide_volume <name> <option>...: it may have been pruned.
provide_volume() {
  docker volume inspect "$1" >/dev/null 2>&1 || docker volume create "$@" >/dev/null
}

# put_back <volume or path> <option>...
put_back() {
  local path
  path=$(path_of "$1")
  data put-back --name="$1" --path="$path" "${@:2}"
}

# Also lists the images in which attempts have saved containers: see formats/restore/saved-images.ts.
show_aside() {
  local id
  data show
  for id in "${attempts[@]}"; do
    docker image ls --filter "reference=$layers:*-$id" --format 'set aside by the restore: image {{.Repository}}:{{.Tag}}'
  done
}

# start_others <container>...: also starts those that stop_writers has stopped.
start_others() {
  local id
  for id in $paused "$@"; do
    if docker container inspect "$id" >/dev/null 2>&1; then docker start "$id" >/dev/null; fi
  done
}

end_rollback() {
  data end-rollback
  docker image rm swarm-drill-rollback >/dev/null 2>&1 || true
}
