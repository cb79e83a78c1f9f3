#!/bin/bash
# Moves the images of the drills between Docker and the file that GitHub caches.
#   $1 key, load or save, in this order
set -euo pipefail
cache=~/swarm-drill-images.tar.zst
# The names of the images that the runner came with, or that the job has built. They are not cached.
own=$RUNNER_TEMP/images-before

list() {
  docker image ls --format '{{.Repository}}:{{.Tag}}' | sed '/<none>/d' | sort
}

# One cache for all tags: GitHub removes what was not used for seven days, so weekly drills would never find their own.
# It depends on the job's own images, so that a cached image never replaces one that the job has built.
key() {
  list >"$own"
  echo "key=swarm-drill-$GITHUB_JOB-images-$RUNNER_ARCH-$(sha256sum <"$own" | cut -c -12)-$(date -u +%G-%V)" >>"$GITHUB_OUTPUT"
}

# A damaged file is dropped, and written again after the run.
load() {
  if [ -f "$cache" ] && zstd --decompress --stdout "$cache" | docker load; then
    echo loaded=true >>"$GITHUB_OUTPUT"
  else
    rm -f "$cache"
  fi
}

# A part of the images is worse than none: the next run fetches them again.
save() {
  mapfile -t names < <(list | comm -13 "$own" -)
  if [ "${#names[@]}" -gt 0 ] && docker save "${names[@]}" | zstd -T0 -3 --force -o "$cache"; then
    echo saved=true >>"$GITHUB_OUTPUT"
  fi
}

case $1 in
  key) key ;;
  load) load ;;
  save) save ;;
esac
