#!/bin/sh
# Starts the servers of OpenStack Swift that keep objects, all on one disk. The script that follows this one starts a proxy, which speaks S3.
set -eu
here=/vault/s3 conf=/etc/swift
mkdir -p "$here/disk" /var/cache/swift
chown swift: "$here" "$here/disk" /var/cache/swift
cd /

salt=$(head -c 16 /dev/urandom | od -An -tx1 | tr -d ' \n')
cat >$conf/swift.conf <<CONFIG
[swift-hash]
swift_hash_path_prefix = $salt
swift_hash_path_suffix = $salt
[storage-policy:0]
name = default
default = yes
[swift-constraints]
max_file_size = 5497558138880
CONFIG

# In one process: swift-ring-builder would have to load Swift nine times.
python3 - <<RINGS
from swift.common.ring import RingBuilder
for port, kind in enumerate(("account", "container", "object"), 6200):
    builder = RingBuilder(1, 1, 0)
    address = dict(ip="127.0.0.1", port=port, replication_ip="127.0.0.1", replication_port=port)
    builder.add_dev(dict(address, region=1, zone=1, device="disk", weight=1))
    builder.rebalance()
    builder.get_ring().save(f"$conf/{kind}.ring.gz")
RINGS

port=6200
for kind in account container object; do
  cat >$conf/$kind.conf <<CONFIG
[DEFAULT]
devices = $here
mount_check = false
bind_ip = 127.0.0.1
bind_port = $port
workers = 0
user = swift
disable_fallocate = true
[pipeline:main]
pipeline = $kind-server
[app:$kind-server]
use = egg:swift#$kind
log_requests = false
CONFIG
  swift-$kind-server $conf/$kind.conf -v &
  port=$((port + 1))
done

filter() { printf '[filter:%s]\nuse = egg:swift#%s\n' "$1" "${2:-$1}"; }
