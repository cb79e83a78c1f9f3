#!/bin/bash
# Moves the images of the drills between Docker and the file that GitHub caches.
#   $1 load or save
set -euo pipefail
cache=~/swarm-drill-images.tar.zst
# The images that the runner came with, or that the job has built. They are not cached.
own=$RUNNER_TEMP/images-before

# Prints the ID and the name of each image that has a name.
list() {
  docker image ls --no-trunc --format '{{.ID}} {{.Repository}}:{{.Tag}}' | sed '/<none>/d'
}

load() {
  list >"$own"
  if [ ! -f "$cache" ]; then return; fi
  # A damaged file is dropped, and written again after the run.
  if zstd --decompress --stdout "$cache" | docker load; then echo loaded=true >>"$GITHUB_OUTPUT"; else rm -f "$cache"; fi
  # A cached image must not take the name of one that the job has built.
  xargs --no-run-if-empty --max-lines=1 docker tag <"$own"
}

save() {
  mapfile -t names < <(list | grep --invert-match --fixed-strings --file <(cut -d ' ' -f 1 "$own") | cut -d ' ' -f 2)
  # A part of the images is worse than none: the next run fetches them again.
  if [ "${#names[@]}" -gt 0 ] && docker save "${names[@]}" | zstd -T0 -3 --force -o "$cache"; then
    echo saved=true >>"$GITHUB_OUTPUT"
  fi
}

case $1 in
  load) load ;;
  save) save ;;
esac
