#!/bin/sh
# Starts the engine of a node, in Docker's dind image as in ours, without the one-second sleeps of the usual entrypoint. It only listens
# on a socket inside the node.
set -eu

# With cgroup v2, a cgroup that delegates controllers must not contain processes, so they move down first. A program that starts in this
# container in between is in the upper cgroup again, so both steps are repeated.
if [ -f /sys/fs/cgroup/cgroup.controllers ]; then
  mkdir -p /sys/fs/cgroup/init
  tries=100
  until
    xargs -rn1 </sys/fs/cgroup/cgroup.procs >/sys/fs/cgroup/init/cgroup.procs 2>/dev/null || true
    sed -e 's/ / +/g' -e 's/^/+/' </sys/fs/cgroup/cgroup.controllers >/sys/fs/cgroup/cgroup.subtree_control
  do
    tries=$((tries - 1))
    [ $tries -gt 0 ] || exit 1
    sleep 0.02
  done
fi

# For kernels without nftables, Docker's image and Debian's also have the older iptables.
if ! iptables -nL >/dev/null 2>&1; then
  if [ -d /usr/local/sbin/.iptables-legacy ]; then
    export PATH="/usr/local/sbin/.iptables-legacy:$PATH"
  else
    update-alternatives --quiet --set iptables /usr/sbin/iptables-legacy || true
  fi
fi

# Mounts the file system in the file $1 at $2. The kernel releases the loop device when the node's last process ends.
mount_file() {
  # The kernel may pick a loop device that did not exist when this container was created.
  number=$(($(find /sys/block/ -name 'loop*' | wc -l) + 32))
  while [ $number -gt 0 ]; do
    number=$((number - 1))
    [ -e /dev/loop$number ] || mknod /dev/loop$number b 7 $number || return
  done
  mount -t ext4 -o loop "$1" "$2"
}

# Mount the parts of the disk with a limited size.
for part in swarm all; do
  file=/var/lib/docker/limited/$part
  [ -f "$file" ] || continue
  directory=/var/lib/docker
  [ $part = all ] || directory=/var/lib/docker/swarm
  mount_file "$file" "$directory" || {
    echo "this machine can not limit the disk of a node: mounting a file as a loop device failed" >&2
    exit 1
  }
done

# Mount the data disk (see data-disk.ts) over its own file. A node can do without a new one, but not without one that has its data.
file=/var/lib/docker/folders/.disk
if [ -f $file.new ]; then
  mv $file.new $file
  mount_file $file /var/lib/docker/folders || rm $file
elif [ -f $file ]; then
  mount_file $file /var/lib/docker/folders
fi

# The directories that data-disk.ts and folders-on-disk.ts have put there.
if [ -f /var/lib/docker/folders/.mounted ]; then
  while IFS= read -r top; do
    mkdir -p "$top"
    mount --bind "/var/lib/docker/folders$top" "$top"
  done </var/lib/docker/folders/.mounted
fi

# As on a host with systemd: an engine refuses a mount with `rslave` or `rshared` of a folder that is not shared.
mount --make-rshared / || true

# Left by an unclean stop; after a restart they would name processes of other programs.
rm -f /run/docker.pid /var/run/docker.pid /run/containerd/containerd.pid

# Start containerd first: an engine that starts its own only looks for it once a second. Newer images of Docker 29 have it inside dockerd.
if command -v containerd >/dev/null; then
  containerd --log-level error --address /run/containerd.sock --root /var/lib/docker/containerd/daemon --state /run/containerd-state &
  until [ -S /run/containerd.sock ]; do sleep 0.02; done
  containerd=--containerd=/run/containerd.sock
fi

# Use existing images without asking a registry for their digests.
export DOCKER_SERVICE_PREFER_OFFLINE_IMAGE=1
exec dockerd --log-level "${SWARM_DRILL_LOG_LEVEL:-info}" ${containerd:+"$containerd"} --host unix:///run/docker.sock "$@"
