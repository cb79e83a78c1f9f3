#!/bin/sh
# The `sleep` of a sidecar that loops. A minute or more lasts until loop.ts removes its file.
long=
for word; do
  number=${word%[smhd]}
  case $number in '' | *[!0-9.]*) continue ;; esac
  whole=0${number%%.*}
  case $word in
    *[hd]) case $number in *[1-9]*) long=yes ;; esac ;;
    *m) [ "$whole" -lt 1 ] || long=yes ;;
    *) [ "$whole" -lt 60 ] || long=yes ;;
  esac
done
[ -n "$long" ] || exec /bin/sleep "$@"

file=/dev/shm/.swarm-drill-sleep.$$
trap 'rm -f "$file"; exit 143' TERM INT
: >"$file"
while [ -e "$file" ]; do /bin/sleep 1; done
