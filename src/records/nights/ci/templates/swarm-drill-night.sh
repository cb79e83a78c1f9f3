#!/bin/sh
# Runs the drills with one tag, and prints the output only if they did not recover: cron mails what a job prints.
#   $1 tag: smoke, nightly or weekly
set -eu
tag=$1
cd @@directory@@
umask 027
# The PATH of cron lacks most directories, and may have an older Node.js.
PATH=@@node@@:$PATH:/usr/local/bin

state=${SWARM_DRILL_STATE:-/var/lib/swarm-drill}
export SWARM_DRILL_CACHE="${SWARM_DRILL_CACHE:-/var/cache/swarm-drill}"
key=${SWARM_DRILL_KEY:-/etc/swarm-drill/signing-key.pem}
if [ -r "$key" ]; then export SWARM_DRILL_SIGNING_KEY_FILE="$key"; fi
# URLs and tokens that evidence.yml names with url-env and token-env, one NAME=value per line. Lines are read, not run: `&` is a character.
secrets=${SWARM_DRILL_NOTIFY_ENV:-/etc/swarm-drill/notify.env}
if [ -r "$secrets" ]; then
  return=$(printf '\r') mark=$(printf '\357\273\277') # as Windows saves it
  while IFS= read -r line || [ -n "$line" ]; do
    line=${line%"$return"} line=${line#"$mark"} line=${line#export }
    name=${line%%=*} value=${line#*=}
    case $name in '' | [0-9]* | *[!A-Za-z0-9_]*) continue ;; esac
    case $value in \"*\" | \'*\') value=${value#?} value=${value%?} ;; esac
    export "$name=$value"
  done <"$secrets"
fi

# SIGINT lets the run collect logs, clean up and write its report. --wait keeps nights from overlapping.
mkdir -p "$state/reports"
log=$state/$tag.log
code=0
timeout --signal=INT --kill-after=10m "${SWARM_DRILL_LIMIT:-5h}" \
  @@command@@ run --tag "$tag"@@andSmoke@@ --reports "$state/reports" --wait 300 >"$log" 2>&1 || code=$?
if [ "$code" -ne 0 ]; then
  echo "swarm-drill ended with exit code $code (1 not recovered, 2 inconclusive, 75 another run is active, 124 stopped after its time limit)"
  cat "$log"
fi
exit "$code"
