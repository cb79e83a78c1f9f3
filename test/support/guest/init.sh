#!/bin/sh
# The first process of the guest. It loads no module of a swarm, as on a host that never was in one.
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mkdir -p /dev/pts
mount -t devpts devpts /dev/pts
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t tmpfs tmpfs /run
mount --make-rshared /
hostname guest

ip link set lo up
ip address add 198.51.100.2/24 dev vec0
ip link set vec0 up

# An engine gives up on a containerd of its own that starts slowly.
containerd --log-level error &
until [ -S /run/containerd/containerd.sock ]; do sleep 0.2; done
socat -t 86400 TCP-LISTEN:2375,fork,reuseaddr,nodelay,backlog=128 UNIX-CONNECT:/run/docker.sock &
exec docker-init -- dockerd --log-level warn --containerd /run/containerd/containerd.sock
