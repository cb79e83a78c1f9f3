#!/bin/sh
# The proxy of the vault's object store, after swift.sh. /run/keys has one key per user; object-store-access.py decides what each user may do.
conf=/etc/swift
umask 077
{
  cat <<CONFIG
[DEFAULT]
bind_ip = 0.0.0.0
bind_port = 9000
workers = 0
user = swift
[pipeline:main]
pipeline = catch_errors gatekeeper cache listing_formats s3api tempauth copy dlo versioned_writes access proxy-server
[app:proxy-server]
use = egg:swift#proxy
account_autocreate = true
[filter:access]
paste.filter_factory = object_store_access:filter_factory
CONFIG
  for name in catch_errors gatekeeper listing_formats copy dlo versioned_writes; do filter $name; done
  filter cache memcache
  echo 'log_level = CRITICAL'
  filter s3api
  # Multipart uploads would be deleted in parts, by a filter that checks no permission.
  printf '%s\n' 'location = us-east-1' 'allow_multipart_uploads = false'
  filter tempauth
  for user in append read; do printf 'user_vault_%s = %s .admin\n' $user "$(cat /run/keys/$user)"; done
} >$conf/proxy.conf
chown swift: $conf/proxy.conf
PYTHONPATH=$conf exec swift-proxy-server $conf/proxy.conf -v
