#!/bin/sh
# Starts swarm-drill in the container image.
set -eu

# Runs with the same host name look each other up by process id, and remove the labs of those that they do not find.
# `--network host` gives the container the host's name, so it has to see the host's processes too.
# shellcheck disable=SC3013 # dash has -ef
if [ /proc/1/root -ef / ] && [ "$(timeout 10 docker info --format '{{.Name}}' 2>/dev/null)" = "$(uname -n)" ]; then
  echo "swarm-drill: the container has the host's name but cannot see its processes, so it could remove the lab of an active run" >&2
  echo '  what to do: Add --pid host to the options of docker run.' >&2
  exit 64
fi

# `docker run --user` gives an id without an account, and ssh refuses to run without one.
# /dev/shm is writable even with --read-only.
if ! getent passwd "$(id -u)" >/dev/null && accounts=$(mktemp -p /dev/shm); then
  { cat /etc/passwd && echo "${USER:-user-$(id -u)}:x:$(id -u):$(id -g)::$HOME:/bin/sh"; } >"$accounts"
  export LD_PRELOAD=libnss_wrapper.so NSS_WRAPPER_PASSWD="$accounts" NSS_WRAPPER_GROUP=/etc/group
fi
exec swarm-drill "$@"
