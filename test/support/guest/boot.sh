#!/bin/sh
# Runs the guest in the working directory, as the first process of new network, mount and process namespaces. Its engine listens at
# docker.sock. The kernel is a program that needs the libraries of the guest's Debian release, so it runs in the guest's files.
set -eu
ip tuntap add guest mode tap
ip address add 198.51.100.1/24 dev guest
ip link set guest up
socat -t 86400 UNIX-LISTEN:docker.sock,fork,backlog=128 TCP:198.51.100.2:2375,nodelay 2>/dev/null &

# This kernel can miss a tick of its timer, and would then sleep forever. A first process ignores the signal until it has a handler.
while sleep 1; do kill -ALRM 1; done &

mount --rbind /dev root/dev
mount -t proc proc root/proc
# The kernel has one processor, and switches between its own processes much faster if they share a core.
core=$(taskset --cpu-list --pid $$ | sed 's/.*[ ,-]//')
exec taskset --cpu-list "$core" chroot root linux.uml quiet mem=4G ubd0=/disk rw init=/init \
  con=null con0=null,fd:1 vec0:transport=tap,ifname=guest
