#!/usr/bin/env bash
# The fixed part of a rollback script. The script defines $subject, $program, $layers and $transient before it.
# shellcheck disable=SC2154
set -euo pipefail
now=$(date -u +%Y%m%dT%H%M%SZ)-rollback
holder=swarm-drill.rollback=$subject
held_for=swarm-drill.rollback.container
paused=

fail() {
  echo "rollback: $*" >&2
  exit 1
}

# Prints an image with Python. The restore's own may have been pruned.
tools() {
  if docker image inspect "$image" >/dev/null 2>&1; then echo "$image"; else echo python:3.13-slim; fi
}

data() {
  docker run --rm --network none --user 0:0 --security-opt label=disable --volume /:/host --entrypoint python3 \
    "$(tools)" -I -S -c "$program" "$@" --state="$state" --attempt="$now" "${since[@]}"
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
  local id writable mount
  local format='{{range .Mounts}}{{println $.ID .RW .Name}}{{println $.ID .RW .Source}}{{end}}'
  while read -r id writable mount; do
    # This script may run in a container that mounts the project.
    if [ "${id:0:12}" != "$HOSTNAME" ] && needs_stop "$mount" "$writable" "$@"; then echo "$id"; fi
  done < <(docker ps --quiet | xargs -r docker container inspect --format "$format") | sort -u
}

# stop <container>...: first saves those that Docker deletes when they stop.
stop() {
  local id
  for id in "$@"; do
    [ "$(docker inspect --format '{{.HostConfig.AutoRemove}}' "$id")" = false ] || save "$id"
  done
  [ $# = 0 ] || docker stop "$@" >/dev/null
}

has_written() {
  local mounts
  mounts=$(docker inspect --format '{{range .Mounts}} {{.Destination}}{{end}}' "$1")
  ! docker diff "$1" | awk -v ignored="$transient$mounts" '
    { path = substr($0, 3); all[path]; sub("/[^/]*$", "", path); parents[path] }
    END {
      count = split(ignored, list, " ")
      for (path in all) {
        isData = !(path in parents)
        for (i = 1; i <= count; i++) if (index(path "/", list[i] "/") == 1) isData = 0
        if (isData) exit 1
      }
    }'
}

anonymous_volumes() {
  docker inspect --format '{{range .Mounts}}{{println .Name}}{{end}}' "$1" | awk 'length == 64 && !/[^0-9a-f]/'
}

# save <container>: commits its writable layer, and keeps its anonymous volumes from being deleted with it.
save() {
  local name volume
  name=$(docker inspect --format '{{.Name}}' "$1")
  if has_written "$1"; then
    docker commit "$1" "$layers:${name:1:90}-$now" >/dev/null
    echo "set aside: image $layers:${name:1:90}-$now (from container ${name:1})"
  fi
  for volume in $(anonymous_volumes "$1"); do
    [[ " ${targets[*]} " == *" $volume "* ]] ||
      docker create --label "$holder" --label "$held_for=$1" --volume "$volume:/held" "$(tools)" true >/dev/null
  done
}

# stop_project <service>...: stops their containers, and what a killed restore has left running.
stop_project() {
  local ids id
  ids=$(docker ps --all --quiet --filter "label=swarm-drill.restore=$subject")
  for id in $ids; do docker rm --force "$id" >/dev/null 2>&1 || true; done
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
    docker rm "$id" >/dev/null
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
  if docker service inspect "$1" >/dev/null 2>&1; then docker service update --detach "$@" >/dev/null; fi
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
  while docker ps --format '{{.Label "com.docker.swarm.service.name"}}' | grep -Fx "${@/#/-e}" >/dev/null; do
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
  local id volume path saved others
  saved=$(docker ps --all --no-trunc --filter "label=$holder" --format "{{.ID}} {{.Label \"$held_for\"}}" | xargs)
  for id in $(docker ps --all --quiet --filter "label=$holder"); do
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

# start_others <container>...: also starts those that stop_writers has stopped.
start_others() {
  local id
  for id in $paused "$@"; do
    if docker container inspect "$id" >/dev/null 2>&1; then docker start "$id" >/dev/null; fi
  done
}
