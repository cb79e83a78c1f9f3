#!/bin/bash
# Verifies a signed run without swarm-drill. The steps are numbered like the points of `verify`: see "Verify by hand" in
# docs/reference/evidence.md. A check that fails prints FAILED, and the script then exits with code 1.
# The output is not filtered, so it can show the passwords and rows that early releases recorded.
set -uo pipefail
shopt -s nullglob

if [ $# -ne 3 ] || [ ! -d "$1" ] || [ ! -d "$2" ] || [ ! -d "$3" ]; then
  echo "usage: bash verify-by-hand.sh <reports directory> <run directory> <key directory>" >&2
  exit 64
fi
REPORTS=$(realpath "$1") RUN=$(realpath "$2") KEYS=$(realpath "$3")
LEDGER=$REPORTS/ledger.jsonl
WORK=$(mktemp -d) && cd "$WORK" || exit 1
trap 'rm -rf "$WORK"' EXIT
failed=0
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND"; failed=1' ERR

step() { printf '\n== %s\n' "$1"; }
sha256() { sha256sum | cut -d ' ' -f 1; }
payload() { jq -r .dsseEnvelope.payload "$1" | base64 -d; }
signature() { jq -r '.dsseEnvelope.signatures[0].sig' "$1" | base64 -d; }
signer() { jq -r .verificationMaterial.publicKey.hint "$1"; }
key_id() { openssl pkey -pubin -in "$1" -outform DER | sha256; }

# Verifies the bundle $1 with the public key $2. In a DSSE envelope, the signed bytes are the payload's type and length, and the payload.
dsse() {
  local type
  type=$(jq -r .dsseEnvelope.payloadType "$1") && payload "$1" >payload.bin && signature "$1" >signature.bin || return 1
  { printf 'DSSEv1 %d %s %d ' "${#type}" "$type" "$(stat -c %s payload.bin)"; cat payload.bin; } >signed.bin
  openssl pkeyutl -verify -pubin -inkey "$2" -rawin -in signed.bin -sigfile signature.bin
}

payload "$RUN/evidence.sigstore.json" >statement.json
# A run that `report --merge` made has no plan. It has the plans and statements of the original runs, in merged-runs/1 and so on.
mapfile -t originals < <(find "$RUN" -type d -regex '.*/merged-runs/[0-9]+' | sort)
attestations=("$RUN"/attestations/*.sigstore.json)
plans=()
for run in "$RUN" "${originals[@]}"; do
  if [ ! -d "$run/merged-runs" ]; then plans+=("$run/plan.json"); fi
done

step '1. Signature. If evidence.yml gives the key "from" and "until" dates, check that the run ended between them.'
dsse "$REPORTS/ledger.sigstore.json" "$KEYS/run-key.pem"
for run in "$RUN" "${originals[@]}"; do
  dsse "$run/evidence.sigstore.json" "$KEYS/run-key.pem"
  dsse "$run/test-result.sigstore.json" "$KEYS/run-key.pem"
  test "$(key_id "$KEYS/run-key.pem")" = "$(signer "$run/evidence.sigstore.json")"
  test "$(payload "$run/test-result.sigstore.json" | jq -cS .subject)" = "$(payload "$run/evidence.sigstore.json" | jq -cS .subject)"
done
jq -r '"ended: \(.predicate.results.endedAt)"' statement.json

step '2, 3. Time-stamps. Check that the four times are in order. A stamp with whole seconds may be off by two seconds.'
if [ -e "$KEYS/tsa-chain.pem" ]; then
  for plan in "${plans[@]}"; do
    run=$(dirname "$plan")
    signature "$run/evidence.sigstore.json" >signature.bin
    jq -r '.verificationMaterial.timestampVerificationData.rfc3161Timestamps[0].signedTimestamp' "$run/evidence.sigstore.json" |
      base64 -d >signature.tsr
    openssl ts -verify -data "$plan" -in "$run/plan.tsr" -token_in -CAfile "$KEYS/tsa-chain.pem"
    openssl ts -verify -data signature.bin -in signature.tsr -CAfile "$KEYS/tsa-chain.pem"
    openssl ts -reply -in "$run/plan.tsr" -token_in -text | grep 'Time stamp:'
    payload "$run/evidence.sigstore.json" | jq -r '.predicate.results | .startedAt, .endedAt'
    openssl ts -reply -in signature.tsr -text | grep 'Time stamp:'
  done
else
  echo "not checked: $KEYS has no tsa-chain.pem"
fi

step '4. Files'
# `attest` writes some pages again, and records their new hashes. The most recent hash of each file counts.
for bundle in "$RUN/evidence.sigstore.json" "${attestations[@]}"; do payload "$bundle"; echo; done |
  jq -r '.subject[] | select(.name | test("^(artifact:|run$|previous$)") | not) | [.digest.sha256, .name] | @tsv' |
  awk -F '\t' '{ digest[$2] = $1 } END { for (name in digest) print digest[name] "  " name }' >digests.txt
(cd "$RUN" && sha256sum --quiet --strict --check) <digests.txt
# The run has no other files.
(cd "$RUN" && find . -type f | cut -c 3- | grep -vE '^(attestations/.*|[^/]*\.sigstore\.json)$' | sort) >present.txt
cut -c 67- digests.txt | sort | diff - present.txt
# A merged run has the journals and plans that the original runs signed.
for run in "${originals[@]}"; do
  payload "$run/evidence.sigstore.json" | jq -r --arg run "$run" '.subject[]
    | select(.name | test("^([^/]+/journal\\.jsonl|plan\\.json)$"))
    | .digest.sha256 + "  " + (if .name == "plan.json" then $run + "/" else "" end) + .name' >merged.txt
  (cd "$RUN" && sha256sum --quiet --strict --check) <merged.txt
done

step '5. Reports. Only "swarm-drill verify" can rebuild them from the journals. Use this version or a later one:'
jq -r .predicate.identity.writtenBy statement.json

step '6. Verdicts'
# A drill that recovered has no failed check, passed its required checks, and met its objectives.
jq -e '[.drills[] | select(.verdict == "recovered" and (.earlier | not)) | select(
    any(.checks[]; .result == "fail" or (.required and .result == "unproven"))
    or (.checks | length) == 0 or (.complete | not) or .failure != null
    or (.objectives.rtoSeconds != null and (.actual.rtaSeconds == null or .actual.rtaSeconds > .objectives.rtoSeconds))
    or (.objectives.rpoSeconds != null
      and (.actual.rpaSeconds == null or .actual.rpaIsLowerBound or .actual.rpaSeconds > .objectives.rpoSeconds))
  ) | .name] == []' "$RUN/run.json"

step '7. Ledger'
# Each line has the hash of the previous line, and the signed head has the hash of the last line that it covers.
previous=$(printf '0%.0s' $(seq 64)) number=0
while IFS= read -r line; do
  number=$((number + 1))
  test "$(jq -r '"\(.entry) \(.previous)"' <<<"$line")" = "$number $previous" || { echo "line $number does not follow"; false; }
  previous=$(printf '%s' "$line" | sha256)
done <"$LEDGER"
head=$(payload "$REPORTS/ledger.sigstore.json")
test "$(sed -n "$(jq -r .entries <<<"$head")p" "$LEDGER" | tr -d '\n' | sha256)" = "$(jq -r .head <<<"$head")"
# Each run is here, unless the ledger says that it was removed or is stored elsewhere. Entries of early releases have no `files` field,
# so their runs are wrongly listed if the ledger is on a git branch and a CI job has their files.
jq -rs '[.[] | select(.event == "start" and (.files // "here") == "here" or .event == "merge").directory]
  - [.[] | select(.event == "removed").directory] | unique[]' "$LEDGER" |
  while IFS= read -r run; do test -d "$REPORTS/$run" || echo "$run"; done >hidden.txt
test ! -s hidden.txt || { echo "hidden runs:"; cat hidden.txt; false; }
# Every run that started has ended, and the ledger has the hashes of this run's statement and plan.
jq -es '([.[] | select(.event == "start").run] - [.[] | select(.event != "start").run]) == []' "$LEDGER"
jq -s --arg run "$(basename "$RUN")" 'map(select(.directory == $run))' "$LEDGER" >entries.json
test "$(sha256 <statement.json)" = "$(jq -r 'map(select(.event == "end" or .event == "merge"))[-1].statement' entries.json)"
if [ ${#originals[@]} -eq 0 ]; then
  test "$(sha256 <"$RUN/plan.json")" = "$(jq -r 'map(select(.event == "start"))[0].plan' entries.json)"
fi

step '8. Frequency. Check that the recoveries meet each rule, unless its drill is paused. A rule without a recovery is not met.'
jq -c '.facts.frequency // "none required", .facts.pauses // "no pauses"' "${plans[@]}"
# A drill that restored an earlier backup than the newest does not count.
jq -r 'select(.verdict) | .endedAt as $at | .drills[] | select(.verdict == "recovered" and (.earlier | not))
  | [$at, .drill, (.tags | join(","))] | @tsv' "$LEDGER"

step '9. Coverage. Check that each kind of object that no check compared has an exclusion.'
echo 'not compared (an empty list proves nothing if a drill was inconclusive or stopped before its checks):'
jq -r '[.drills[].coverage[]] | group_by(.object)[] | select(all(.[]; .checkedBy == []) and any(.[]; .count != 0)) | .[0].object' \
  "$RUN/run.json"
echo 'exclusions:'
jq -c '.facts.exclusions // [] | .[]' "${plans[@]}"

step '10. Findings. Check that each is closed, and verify the later run too: "retest" is the "statement" of its ledger entry.'
echo 'The drill must have recovered in that run, which must be at least as strict as this one.'
jq -r '.drills[] | select(.verdict == "not-recovered") | [.name, .reason] | @tsv' "$RUN/run.json"
for bundle in "$RUN"/attestations/*-closed-by.sigstore.json; do payload "$bundle" | jq .predicate; done

step '11. Reviewer. Check the names and roles against your evidence.yml. Only approvers may sign an exception or close a finding.'
key_of() {
  for key in "$KEYS"/people/*.pem; do
    if [ "$(key_id "$key")" = "$(signer "$1")" ]; then echo "$key"; return; fi
  done
  echo "$1: no key in $KEYS/people has signed it" >&2
  return 1
}
for bundle in "${attestations[@]}"; do
  key=$(key_of "$bundle")
  dsse "$bundle" "$key"
  payload "$bundle" | jq -r '.predicate | [.role, .person.name, .at] | @tsv'
done
reviews=("$RUN"/attestations/*-reviewer.sigstore.json)
if [ ${#reviews[@]} -eq 0 ]; then echo 'not checked: nobody has reviewed this run'; fi
for bundle in "${reviews[@]}"; do
  test "$(signer "$bundle")" != "$(signer "$RUN/evidence.sigstore.json")"
done

step '12. Artifacts. If you have a copy of a dump or an archive, compare its sha256sum.'
echo "The hash of a directory covers only its files' names and sizes. That of a plain file of up to 256 bytes does not cover its contents."
jq -r '.subject[] | select(.name | startswith("artifact:")) | .digest.sha256 + "  " + .name' statement.json

if [ "$failed" -eq 0 ]; then step 'No check failed.'; else step 'A check FAILED: see above.'; fi
exit "$failed"
