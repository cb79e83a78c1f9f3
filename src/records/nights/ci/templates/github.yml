@@#hasSchedules@@
# Restore drills. Written by `swarm-drill ci init github`; docs/guides/4-every-night.md explains it.
@@/hasSchedules@@
@@^hasSchedules@@
# Restore drills for pull requests. Written by `swarm-drill ci init github --pull-requests`.
@@/hasSchedules@@
# If you build your own images, add a step that builds them before the swarm-drill action.
name: swarm-drill

on:
  @@#hasSmoke@@
  pull_request:
  push:
  @@/hasSmoke@@
  @@#hasSchedules@@
  schedule:
    @@#schedules@@
    - cron: '@@cron@@' # @@tag@@ (UTC)
    @@/schedules@@
  workflow_dispatch:
  @@#hasTwoSchedules@@
    inputs:
      tag:
        type: choice
        options: [nightly, weekly]
  @@/hasTwoSchedules@@
  @@/hasSchedules@@

jobs:
  @@#hasSmoke@@
  # Runs code that no one has reviewed, so it gets no secrets and can't write to the repository.
  smoke:
    if: github.event_name == 'pull_request' || (github.event_name == 'push' && github.ref_name == github.event.repository.default_branch)
    runs-on: ubuntu-24.04
    timeout-minutes: 50
    concurrency:
      group: swarm-drill-smoke-${{ github.ref }}
      cancel-in-progress: true
    permissions:
      contents: read
      @@#hasComments@@
      pull-requests: write # for github-comment in evidence.yml
      @@/hasComments@@
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      @@#isInstalled@@
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with: { node-version: ^26.10, package-manager-cache: false }
      - run: npm ci --allow-git=root
        @@#installed@@
        working-directory: '@@.@@'
        @@/installed@@
      @@/isInstalled@@
      - uses: @@action@@
        with:
          @@#project@@
          working-directory: '@@.@@'
          @@/project@@
          tags: smoke
          timeout: 35m
          @@#smokePackages@@
          packages: @@smokePackages@@
          @@/smokePackages@@
  @@#hasSchedules@@

  @@/hasSchedules@@
  @@/hasSmoke@@
  @@#hasSchedules@@
  night:
    @@#hasSmoke@@
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    @@/hasSmoke@@
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    permissions:
      contents: write # pushes the ledger to its branch
      @@#commentsOnNumber@@
      issues: write # for github-comment in evidence.yml
      pull-requests: write # for github-comment in evidence.yml
      @@/commentsOnNumber@@
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      @@#isInstalled@@
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with: { node-version: ^26.10, package-manager-cache: false }
      - run: npm ci --allow-git=root
        @@#installed@@
        working-directory: '@@.@@'
        @@/installed@@
      @@/isInstalled@@
      - uses: @@action@@
        with:
          @@#project@@
          working-directory: '@@.@@'
          @@/project@@
          tags: @@githubTags@@
          ledger-branch: swarm-drill-ledger
          signing-key: ${{ secrets.SWARM_DRILL_SIGNING_KEY }}
          @@#packages@@
          packages: @@packages@@
          @@/packages@@
          @@#projectFiles.length@@
          files: |
          @@/projectFiles.length@@
            @@#projectFiles@@
            @@name@@ @@path@@@@^isText@@ no-newline@@/isText@@
            @@/projectFiles@@
        @@#secrets.length@@
        env:
        @@/secrets.length@@
          @@#secrets@@
          @@name@@: ${{ secrets.@@name@@ }}
          @@/secrets@@
  @@/hasSchedules@@
