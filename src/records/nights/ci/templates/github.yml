# Restore drills. Written by `swarm-drill ci init github`; docs/guides/4-every-night.md explains it.
# If you build your own images, add a step that builds them before the swarm-drill action.
name: swarm-drill

on:
  pull_request: # @SMOKE@
  push: # @SMOKE@
  schedule:
    - cron: '@CRON@' # @TAG@ (UTC) # @EACH_SCHEDULE@
  workflow_dispatch:
  # @IF_TWO_SCHEDULES@
    inputs:
      tag:
        type: choice
        options: [nightly, weekly]
  # @END@

jobs:
  # @IF_SMOKE@
  # Runs code that no one has reviewed, so it gets no secrets and can't write the ledger.
  smoke:
    if: github.event_name == 'pull_request' || (github.event_name == 'push' && github.ref_name == github.event.repository.default_branch)
    runs-on: ubuntu-24.04
    timeout-minutes: 50
    concurrency:
      group: swarm-drill-smoke-${{ github.ref }}
      cancel-in-progress: true
    permissions:
      contents: read
      @SCOPE@: write # for github-comment in evidence.yml # @EACH_SMOKE_PERMISSION@
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: npm ci --allow-git=root # @PACKAGE@
      - uses: @ACTION@
        with:
          tags: smoke
          timeout: 35m
          packages: @PACKAGES@ # @SMOKE_PACKAGES@

  # @END@
  night:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' # @SMOKE@
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    permissions:
      contents: write # pushes the ledger to its branch
      @SCOPE@: write # for github-comment in evidence.yml # @EACH_NIGHT_PERMISSION@
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: npm ci --allow-git=root # @PACKAGE@
      - uses: @ACTION@
        with:
          tags: @GITHUB_TAGS@
          ledger-branch: swarm-drill-ledger
          signing-key: ${{ secrets.SWARM_DRILL_SIGNING_KEY }}
          packages: @PACKAGES@ # @PACKAGES@
          files: | # @PROJECT_FILES@
            @NAME@ @PATH@@ENDING@ # @EACH_PROJECT_FILE@
        env: # @SECRETS@
          @NAME@: ${{ secrets.@NAME@ }} # @EACH_SECRET@
