#!/bin/sh
# Prints the features of the kernel that a swarm needs, one on each line. It runs in a network namespace of its own.

# The kernel itself loads the module that is named like an unknown interface. modprobe would not find the host's modules from here.
has_module() {
  [ -d "/sys/module/$1" ] || ip link show "$1" >/dev/null 2>&1
  [ -d "/sys/module/$1" ]
}

has_module overlay && echo overlay
has_module vxlan && echo vxlan
has_module ip_vs
# Only the initial user namespace, which maps all IDs, may configure IPVS. A rootless engine has another one.
is_initial() { [ ! -e /proc/self/uid_map ] || grep -Eq '^ *0 +0 +4294967295$' /proc/self/uid_map; }
[ -e /proc/net/ip_vs ] && is_initial && echo ip_vs

# What an engine does for each other node of an encrypted overlay network.
ip xfrm state add src 127.0.0.1 dst 127.0.0.1 proto esp spi 1 mode transport \
  aead 'rfc4106(gcm(aes))' 0x0102030405060708090a0b0c0d0e0f1011121314 64 2>/dev/null && echo esp
exit 0
