# The codes of findings, each with examples of its parameters and its text. See "Finding codes" in reports.md.
# `npm run docs` generates this file.

check-could-not-ask:
  - params:
      error: "the drill could not make this check: permission denied"
    text: "the drill could not make this check: permission denied"
check-could-not-read:
  - params:
      error: "db: invalid page in block 0 of relation base/16384/16385"
    text: "db: invalid page in block 0 of relation base/16384/16385"
check-crashed:
  - params:
      error: rows is not iterable
      isTimeout: false
    text: "the check itself failed: rows is not iterable"
  - params:
      error: waited 60 s for the engine of m1
      isTimeout: true
    text: "the check itself failed: waited 60 s for the engine of m1"
    advice: If the machine is slow or busy, set SWARM_DRILL_TIMEOUT_SCALE=5, which multiplies all of swarm-drill's own timeouts.
equal-but-must-differ:
  - params:
      compared: 12
    text: 12 compared, all equal, and they have to differ
nothing-to-compare:
  - text: there was nothing to compare
