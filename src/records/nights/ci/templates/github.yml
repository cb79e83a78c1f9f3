# Restore drills: smoke drills on every change; nightly and weekly drills with a ledger and evidence.
# Written by `swarm-drill ci init github`; docs/guides/4-every-night.md explains it. Actions are pinned by commit: Dependabot and Renovate update them.
name: swarm-drill

on:
  pull_request:
  push:
  schedule:
    - cron: '17 1 * * *' # nightly (UTC); not on the hour, when GitHub delays or drops jobs
    - cron: '47 3 * * 0' # weekly
  workflow_dispatch:
    inputs:
      tag:
        description: drills with this tag
        type: choice
        options: [nightly, weekly, smoke]

permissions:
  contents: read

jobs:
  # Gets neither the signing key nor the right to write the ledger, since it runs code that no one has reviewed.
  smoke:
    if: github.event_name == 'pull_request' || (github.event_name == 'push' && github.ref_name == github.event.repository.default_branch)
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    concurrency:
      group: swarm-drill-smoke-${{ github.ref }}
      cancel-in-progress: true
    permissions:
      contents: read
      pull-requests: write # for notify: github-comment
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
          package-manager-cache: false # the next step caches node_modules
      - name: Restore dependencies
        uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: node_modules
          key: swarm-drill-modules-${{ runner.arch }}-${{ hashFiles('**/package-lock.json') }}
      - run: test -f node_modules/.package-lock.json || npm ci # @PACKAGE@
      - name: Choose the week's images
        id: week
        run: echo "key=swarm-drill-smoke-images-${{ runner.arch }}-$(date -u +%G-%V)" >>"$GITHUB_OUTPUT"
      - name: Restore images
        id: images
        uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/swarm-drill-images.tar.zst
          key: ${{ steps.week.outputs.key }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ${{ steps.week.outputs.key }}-
      - name: Load images
        id: load
        run: |
          set -o pipefail
          docker image ls --no-trunc --quiet | sort -u >"$RUNNER_TEMP/images-before"
          images=~/swarm-drill-images.tar.zst
          if [ -f "$images" ] && zstd --decompress --stdout "$images" | docker load; then echo loaded=true >>"$GITHUB_OUTPUT"; else rm -f "$images"; fi
      - name: Install the programs that read the backups # @PACKAGES@
        run: sudo apt-get update -qq && sudo apt-get install -y -qq --no-install-recommends @PACKAGES@ >/dev/null # @PACKAGES@
      # Build your own images here, under the names that the compose files use:
      # - run: docker build --tag registry.example.com/shop/web:latest .
      - name: Let MySQL start in drills # @MYSQLD@
        # The runner's AppArmor profile for its own MySQL also holds in the containers of a drill. # @MYSQLD@
        run: sudo -n apparmor_parser --remove /etc/apparmor.d/usr.sbin.mysqld || true # @MYSQLD@
      - name: Drill
        env:
          GITHUB_TOKEN: ${{ github.token }}
        # Stopped by SIGINT, a run still cleans up and writes its report. Exit codes: 0 recovered, 1 not recovered, 2 inconclusive.
        run: timeout --signal=INT --kill-after=5m 35m @COMMAND@ run --tag smoke --pass-with-no-drills
      - name: Keep the reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: smoke-${{ github.run_attempt }}
          path: |
            reports/
            !reports/latest
            !reports/latest/**
          retention-days: 14
      - name: Save images for the next run
        id: save
        if: ${{ !cancelled() && steps.load.outputs.loaded != 'true' }}
        run: |
          set -o pipefail
          mapfile -t names < <(docker image ls --no-trunc --format '{{.ID}} {{.Repository}}:{{.Tag}}' \
            | grep --invert-match --fixed-strings --file "$RUNNER_TEMP/images-before" | cut -d ' ' -f 2 | grep -v '<none>')
          # A part of the images is worse than none: the next run fetches them again.
          if [ "${#names[@]}" -gt 0 ] && docker save "${names[@]}" | zstd -T0 -3 --force -o ~/swarm-drill-images.tar.zst; then echo saved=true >>"$GITHUB_OUTPUT"; fi
      - name: Keep images
        if: ${{ !cancelled() && steps.save.outputs.saved == 'true' }}
        uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/swarm-drill-images.tar.zst
          key: ${{ steps.images.outputs.cache-primary-key }}

  night:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    # No concurrency group: GitHub would cancel a night that waits when the next one comes. Each has a machine of its own.
    permissions:
      contents: write # the ledger is on a branch
      issues: write # for notify: github-comment, on an issue
      pull-requests: write # and on a pull request
    env:
      TAG: ${{ inputs.tag || (github.event.schedule == '47 3 * * 0' && 'weekly' || 'nightly') }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
          package-manager-cache: false # the next step caches node_modules
      - name: Restore dependencies
        id: modules
        uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: node_modules
          key: swarm-drill-modules-${{ runner.arch }}-${{ hashFiles('**/package-lock.json') }}
      - name: Choose the week's images
        id: week # one cache for all tags: GitHub removes what was not used for seven days, so weekly drills would never find their own
        run: echo "key=swarm-drill-images-${{ runner.arch }}-$(date -u +%G-%V)" >>"$GITHUB_OUTPUT"
      - name: Restore images
        id: images
        uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/swarm-drill-images.tar.zst # outside of the work tree, which evidence would call changed
          # The newest of the week: GitHub never replaces a cache, so a damaged one needs a successor with another key.
          key: ${{ steps.week.outputs.key }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ${{ steps.week.outputs.key }}-
      - name: Load images
        id: load
        run: |
          set -o pipefail
          docker image ls --no-trunc --quiet | sort -u >"$RUNNER_TEMP/images-before"
          images=~/swarm-drill-images.tar.zst
          if [ -f "$images" ] && zstd --decompress --stdout "$images" | docker load; then echo loaded=true >>"$GITHUB_OUTPUT"; else rm -f "$images"; fi
      - run: test -f node_modules/.package-lock.json || npm ci # @PACKAGE@
      - name: Install the programs that read the backups # @PACKAGES@
        continue-on-error: true # the run says what is missing, to everybody in notify # @PACKAGES@
        run: sudo apt-get update -qq && sudo apt-get install -y -qq --no-install-recommends @PACKAGES@ >/dev/null # @PACKAGES@
      - name: Write the files that open the backups # @FILES@
        env: # @FILES@
          '@NAME@': ${{ secrets.@NAME@ }} # @EACH_FILE@
        run: | # @FILES@
          write() { if [ -n "${!1}" ] && [ ! -e "$2" ]; then printf '%s%b' "${!1}" "${3-}" | install -D -m 600 /dev/stdin "$2"; fi; } # @FILES@
          write @NAME@ @PATH@@END@ # @EACH_FILE@
      # Build your own images here, under the names that the compose files use:
      # - run: docker build --tag registry.example.com/shop/web:latest .
      - name: Let MySQL start in drills # @MYSQLD@
        # The runner's AppArmor profile for its own MySQL also holds in the containers of a drill. # @MYSQLD@
        run: sudo -n apparmor_parser --remove /etc/apparmor.d/usr.sbin.mysqld || true # @MYSQLD@
      - name: Drill
        env:
          SIGNING_KEY: ${{ secrets.SWARM_DRILL_SIGNING_KEY }}
          GITHUB_TOKEN: ${{ github.token }}
          '@NAME@': ${{ secrets.@NAME@ }} # @EACH_VARIABLE@
        run: |
          if [ -n "$SIGNING_KEY" ]; then
            (umask 077 && printf '%s\n' "$SIGNING_KEY" >"$RUNNER_TEMP/signing-key.pem")
            export SWARM_DRILL_SIGNING_KEY_FILE="$RUNNER_TEMP/signing-key.pem"
          fi
          unset SIGNING_KEY
          timeout --signal=INT --kill-after=10m 330m @COMMAND@ run --tag "$TAG" --pass-with-no-drills --ledger-branch swarm-drill-ledger
      - name: Remove the signing key
        if: always()
        run: rm -f "$RUNNER_TEMP/signing-key.pem"
      - name: Keep the reports
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: reports-${{ github.run_id }}-${{ github.run_attempt }}
          path: |
            reports/
            !reports/latest
            !reports/latest/**
          retention-days: 90 # the most for public repositories; others can keep artifacts for 400 days
      - name: Save images for the next night
        id: save
        if: ${{ !cancelled() && steps.load.outputs.loaded != 'true' }}
        run: |
          set -o pipefail
          mapfile -t names < <(docker image ls --no-trunc --format '{{.ID}} {{.Repository}}:{{.Tag}}' \
            | grep --invert-match --fixed-strings --file "$RUNNER_TEMP/images-before" | cut -d ' ' -f 2 | grep -v '<none>')
          # A part of the images is worse than none: the next night fetches them again.
          if [ "${#names[@]}" -gt 0 ] && docker save "${names[@]}" | zstd -T0 -3 --force -o ~/swarm-drill-images.tar.zst; then echo saved=true >>"$GITHUB_OUTPUT"; fi
      - name: Keep images
        if: ${{ !cancelled() && steps.save.outputs.saved == 'true' }}
        uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/swarm-drill-images.tar.zst
          key: ${{ steps.images.outputs.cache-primary-key }}
      - name: Keep dependencies
        if: ${{ !cancelled() && steps.modules.outputs.cache-hit != 'true' }}
        uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: node_modules
          key: ${{ steps.modules.outputs.cache-primary-key }}
