#!/usr/bin/env bash
# Runs in the helper container. Copies its Python to the directory $1, from which a rollback script makes an image after a prune.
set -euo pipefail
[ ! -e "$1" ] || exit 0
rm -rf "$1.new"
trap 'rm -rf "$1.new"' EXIT
mkdir "$1.new"
library=$(python3 -I -S -c 'import os; print(os.path.dirname(os.__file__))')
{
  printf '%s\n' /usr/bin/python3 "$library"
  ldd /usr/bin/python3 "$library"/lib-dynload/*.so | grep -P '^\t' | grep -o '/[^ ]*' | sort -u
} | tar --create --dereference --ignore-failed-read --files-from=- | tar --extract --directory "$1.new"
chroot "$1.new" /usr/bin/python3 -I -S -c 'import argparse, hashlib, tarfile'
sync --file-system "$1.new"
mv "$1.new" "$1"
