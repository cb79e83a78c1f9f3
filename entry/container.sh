#!/bin/sh
# Starts swarm-drill in the container image.
set -eu

# `docker run --user` gives an id without an account, and ssh refuses to run without one.
# /dev/shm is writable even with --read-only.
if ! getent passwd "$(id -u)" >/dev/null && accounts=$(mktemp -p /dev/shm); then
  { cat /etc/passwd && echo "${USER:-user-$(id -u)}:x:$(id -u):$(id -g)::$HOME:/bin/sh"; } >"$accounts"
  export LD_PRELOAD=libnss_wrapper.so NSS_WRAPPER_PASSWD="$accounts" NSS_WRAPPER_GROUP=/etc/group
fi
exec swarm-drill "$@"
