# shellcheck shell=bash
# The environment and the programs that .ci/run and .ci/full need, and the steps of .ci/run. Every step runs, even if an earlier one failed; the last line is `N passed, N failed`, counted in steps.

# As CI systems do. Programs print differently then, and tests install servers and browsers, too.
export CI=true
# Built-in drills ask no registry, either.
export SWARM_DRILL_OFFLINE=${SWARM_DRILL_OFFLINE-1}
# For what looks at reports: those of an earlier run must not pass for this one's.
STEPS_BEGAN=$(date +%s)
export STEPS_BEGAN

# For a step that hangs.
STEP_LIMIT=70m

cache=${SWARM_DRILL_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/swarm-drill}
logs=$(mktemp -d)
trap 'rm -rf "${logs:?}"' EXIT
touch "$logs/failures" "$logs/results" "$logs/skipped"

# What failed in a step: each failed test with its error, or else the last lines.
summary() {
  printf '\n== what failed in %s\n' "$1"
  sed 's/\x1b\[[0-9;]*m//g' "$2" >"$2.plain"
  if grep -q '^ *FAIL ' "$2.plain"; then
    grep -A 12 '^ *FAIL ' "$2.plain" | cut -c1-400 | sed -n 1,120p
  else
    tail -n 30 "$2.plain" | cut -c1-400
  fi
}

step() {
  local name=$1 code=0 began=$SECONDS log
  shift
  log=$(mktemp -p "$logs")
  printf '\n== %s: %s\n' "$name" "$*"
  "$@" 2>&1 | tee "$log" || code=$?
  grep '^skipped: ' "$log" >>"$logs/skipped" || true
  if ((code == 0)); then
    echo passed >>"$logs/results"
    echo "== $name: passed in $((SECONDS - began)) s"
  else
    echo failed >>"$logs/results"
    echo "== $name: failed in $((SECONDS - began)) s (exit code $code)"
    summary "$name" "$log" >>"$logs/failures"
  fi
}

# Runs the projects of a time of test/schedule/projects.ts, one after the other.
run_scheduled() {
  local steps name command words
  # A fresh clone has to install its dependencies first.
  node src/cli/start.mjs --version >/dev/null
  steps=$(node test/schedule/print-steps.ts "$1")
  while IFS=$'\t' read -r -u 3 name command; do
    read -r -a words <<<"$command"
    step "$name" timeout --kill-after=60 "$STEP_LIMIT" "${words[@]}" 3<&-
  done 3<<<"$steps"
}

# Runs the steps of the second function while those of the first one wait, and prints them afterwards.
side_by_side() {
  "$2" >"$logs/beside" 2>&1 &
  local beside=$!
  "$1"
  wait "$beside"
  cat "$logs/beside"
}

# Once more at the end, where a shortened log still has it.
conclude() {
  echo
  awk '$2 ~ /^[0-9]+$/ { all += $2 } END { print "== skipped tests: " all + 0 }' "$logs/skipped"
  cat "$logs/skipped" "$logs/failures"
  echo "== all steps took $(((SECONDS + 30) / 60)) min"
  printf '\n%d passed, %d failed\n' "$(grep -c passed "$logs/results")" "$(grep -c failed "$logs/results")"
  ! grep -q failed "$logs/results"
}

# For the linter, and for the tests of whole drills, which use these without asking. Other tests install what they need (test/support/needs.ts).
install_packages() {
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    (apt-get update -qq && apt-get install -y -qq --no-install-recommends "$@" >/dev/null) || true
  fi
}
install_packages shellcheck prometheus systemd mariadb-server-core mariadb-client sqlite3 restic borgbackup busybox gpg gpg-agent zstd python3-pil qpdf

# Debian 12 has no actionlint.
tools=$cache/conda-forge/actionlint
if ! command -v actionlint >/dev/null && command -v micromamba >/dev/null; then
  [ -x "$tools/bin/actionlint" ] || micromamba create --yes --quiet --prefix "$tools" --override-channels --channel conda-forge actionlint || true
  PATH=$PATH:$tools/bin
fi

# NIST publishes this schema apart from the package: without it, tests that need it are skipped as unproven.
oscal=../shared/schemas/oscal-1.0.6-assessment-results.json
if [ -f "$oscal" ]; then OSCAL_SCHEMA=$(realpath "$oscal") && export OSCAL_SCHEMA; fi
