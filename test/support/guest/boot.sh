#!/bin/sh
# Runs the guest whose files are in the working directory, in a network namespace that has nothing else. Its engine listens at docker.sock.
set -eu
ip tuntap add guest mode tap
ip address add 198.51.100.1/24 dev guest
ip link set guest up
socat -t 86400 UNIX-LISTEN:docker.sock,fork,unlink-early,backlog=128 TCP:198.51.100.2:2375,nodelay 2>/dev/null &
exec qemu-system-x86_64 -nodefaults -no-reboot -display none -serial stdio \
  -accel tcg,tb-size=1024 -cpu Nehalem -smp 2 -m 4G \
  -kernel vmlinuz -initrd initrd.img -append 'root=/dev/vda rw init=/init console=ttyS0 quiet panic=-1 mitigations=off' \
  -drive file=disk,format=raw,if=virtio,cache=unsafe -device virtio-rng-pci \
  -nic tap,ifname=guest,script=no,downscript=no,model=virtio-net-pci
