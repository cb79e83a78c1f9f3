#!/bin/bash
# Prepares /data as the makers' image does: folders, a host key, and app.ini with each variable GITEA__section__KEY.
set -euo pipefail
settings=/data/gitea/conf/app.ini
host_key=/data/ssh/ssh_host_ed25519_key

mkdir -p /data/git /data/gitea/conf /data/gitea/log /data/ssh /run/sshd
[ -e $host_key ] || ssh-keygen -q -t ed25519 -N '' -f $host_key
[ -e $settings ] || install --mode=600 --owner=git --group=git /etc/templates/app.ini $settings

# A section may come twice, and the last value of a key counts.
for variable in "${!GITEA__@}"; do
  section_and_key=${variable#GITEA__}
  line="${section_and_key#*__} = ${!variable}"
  grep -qxF "$line" $settings || printf '\n[%s]\n%s\n' "${section_and_key%%__*}" "$line" >>$settings
done

find /data/git /data/gitea -maxdepth 0 ! -user git -exec chown -R git:git {} +
exec "$@"
