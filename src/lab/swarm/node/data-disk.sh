#!/bin/sh
# Makes a data disk with the UUID $2 in the node's volume $1. If the machine can't, the node has none.
set -eu
cd "$1"
contents=$(mktemp -d)
trap 'rm -rf "$contents"' EXIT
mkdir -p folders "$contents/var/lib/docker/volumes"
echo /var/lib/docker/volumes >"$contents/.mounted"

file=folders/.disk.new
if ! { truncate -s 64G $file && mkfs.ext4 -q -F -m 0 -U "$2" -J size=64 -E lazy_journal_init=1 -d "$contents" $file; }; then
  rm -f $file
fi
