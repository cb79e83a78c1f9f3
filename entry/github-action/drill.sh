#!/bin/bash
# Writes the job's secrets to the files that the drills read, and runs the drills. The variables INPUT_* are the inputs of action.yml.
set -euo pipefail

# Moves a secret from the environment to a private file. A file that exists stays as it is.
#   $1 variable, $2 path, $3 `no-newline` for a file that does not end with the line break that GitHub removes from a secret
write_secret() {
  local format='%s\n'
  if [ "${3-}" = no-newline ]; then format='%s'; fi
  # shellcheck disable=SC2059
  if [ -n "${!1-}" ] && [ ! -e "$2" ]; then printf "$format" "${!1}" | install -D -m 600 /dev/stdin "$2"; fi
  unset "$1"
}

# A line consists of shell words, so that a path can be quoted.
while IFS= read -r line; do
  if [ -n "$line" ]; then eval "write_secret $line"; fi
done <<<"$INPUT_FILES"
write_secret SWARM_DRILL_SSH_KEY ~/.ssh/id_ed25519
write_secret SWARM_DRILL_SSH_KNOWN_HOSTS ~/.ssh/known_hosts
if [ -n "$INPUT_SIGNING_KEY" ]; then
  export SWARM_DRILL_SIGNING_KEY_FILE="$RUNNER_TEMP/signing-key.pem"
  write_secret INPUT_SIGNING_KEY "$SWARM_DRILL_SIGNING_KEY_FILE"
fi

options=()
for tag in ${INPUT_TAGS:?the input tags is empty (expected smoke, nightly or weekly)}; do options+=(--tag "$tag"); done
# A recorded run that selects no drill fails. A pull request only gets a warning.
if [ -n "$INPUT_LEDGER_BRANCH" ]; then
  options+=(--ledger-branch "$INPUT_LEDGER_BRANCH")
else
  options+=(--pass-with-no-drills)
fi

# Stopped by SIGINT, a run still cleans up and writes its report.
exec timeout --signal=INT --kill-after=10m "$INPUT_TIMEOUT" node "$GITHUB_ACTION_PATH/../swarm-drill.mjs" run "${options[@]}"
