#!/bin/sh
# The first process of a host behind ssh. $1 has the addresses of the nodes, the others are accounts as user:home.
# The drill does not know production's keys, so the nodes get in without one, and nobody else does.
set -eu
nodes=$1
shift
mkdir -p /run/sshd
ssh-keygen -q -t ed25519 -N '' -f /run/host_key
allowed=
for account; do
  user=${account%%:*} home=${account#*:}
  mkdir -p "$home"
  # Each may read all files, whoever owns them in the backup. `backup` is an account of Debian already.
  sed -i "/^$user:/d" /etc/passwd /etc/shadow
  echo "$user::0:0::$home:/bin/bash" >>/etc/passwd
  for node in $nodes; do allowed="$allowed $user@$node"; done
done
cat >/run/sshd_config <<CONFIG
HostKey /run/host_key
PidFile /run/sshd.pid
AllowUsers$allowed
PermitRootLogin yes
PermitEmptyPasswords yes
UsePAM no
DisableForwarding yes
PrintMotd no
AcceptEnv BORG_* LANG
Subsystem sftp internal-sftp
CONFIG
exec /usr/sbin/sshd -D -e -f /run/sshd_config
