#!/bin/sh
# The proxies of a server of buckets, after swift.sh. $1 has the addresses of the nodes, $2 the names in its certificate, and $3 the hosts that
# begin with the name of a bucket, as host=bucket. The others are the ports to listen on: 443 has TLS.
conf=/etc/swift nodes=$1 names=$2 hosts=$3
shift 3
key='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 30'
# shellcheck disable=SC2086 # several options
openssl req -x509 $key -subj '/CN=swarm-drill lab' -addext keyUsage=keyCertSign -keyout /run/ca.key -out $conf/ca.crt
# shellcheck disable=SC2086
openssl req -x509 $key -subj /CN=buckets -CA $conf/ca.crt -CAkey /run/ca.key -keyout $conf/tls.key -out $conf/tls.crt \
  -addext basicConstraints=CA:FALSE -addext "subjectAltName=$names"
rm /run/ca.key
chown swift: $conf/tls.key
install -o swift -d /vault/s3/properties
install -o swift -m 644 /dev/null /vault/s3/notes
for port; do
  {
    printf '%s\n' '[DEFAULT]' "bind_port = $port" 'workers = 0' 'user = swift'
    [ "$port" != 443 ] || printf '%s\n' "cert_file = $conf/tls.crt" "key_file = $conf/tls.key"
    cat <<CONFIG
[pipeline:main]
pipeline = catch_errors gatekeeper listing_formats entry notes features s3api copy slo dlo versioned_writes proxy-server
[app:proxy-server]
use = egg:swift#proxy
account_autocreate = true
[filter:entry]
paste.filter_factory = buckets_entry:filter_factory
nodes = $nodes
hosts = $hosts
[filter:notes]
paste.filter_factory = buckets_notes:filter_factory
[filter:features]
paste.filter_factory = buckets_features:filter_factory
CONFIG
    for name in catch_errors gatekeeper listing_formats copy dlo versioned_writes; do filter $name; done
    # S3 allows 10,000 parts, and Swift by default 1,000.
    filter slo
    echo 'max_manifest_segments = 10000'
    filter s3api
    printf '%s\n' 'auth_pipeline_check = false' 'dns_compliant_bucket_names = false' 'max_upload_part_num = 10000'
  } >"$conf/proxy-$port.conf"
  PYTHONPATH=$conf swift-proxy-server "$conf/proxy-$port.conf" -v &
done
wait
