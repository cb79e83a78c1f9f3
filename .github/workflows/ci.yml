name: ci

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: '23 4 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  change:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    concurrency:
      group: change-${{ github.ref }}
      cancel-in-progress: true
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with: { node-version: ^26.10, package-manager-cache: false }
      # Without root, the tests that need an embedded lab or a database server are skipped.
      - run: sudo --set-home env "PATH=$PATH" .ci/run

  # The README's drills as a new user runs them: without root, on Docker, with the official images.
  readme:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: { persist-credentials: false }
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with: { node-version: ^26.10, package-manager-cache: false }
      - name: A built-in drill, in the clone
        run: npm run drill -- single-manager
      - name: Install the package in a new project
        run: |
          mkdir "$RUNNER_TEMP/shop"
          npm pack --pack-destination "$RUNNER_TEMP"
          cd "$RUNNER_TEMP/shop"
          git init --quiet
          npm init --yes
          npm install --save-dev "$RUNNER_TEMP"/swarm-drill-*.tgz
          npx swarm-drill doctor
      - name: The example's backup job
        working-directory: ${{ runner.temp }}/shop
        run: |
          npx swarm-drill init --example
          npx swarm-drill run
      - name: One dump
        working-directory: ${{ runner.temp }}/shop
        run: |
          docker run --detach --name source --env POSTGRES_HOST_AUTH_METHOD=trust postgres:17
          timeout 120 sh -c 'until docker exec source pg_isready --host 127.0.0.1; do sleep 1; done'
          docker exec --user postgres source pgbench --initialize
          docker exec --user postgres source pg_dump --format custom >shop.dump
          docker rm --force --volumes source
          npx swarm-drill run shop.dump
