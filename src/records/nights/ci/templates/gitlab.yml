@@#hasSchedules@@
# Restore drills: smoke drills for merge requests; nightly and weekly drills with a ledger and evidence.
# Written by `swarm-drill ci init gitlab`; docs/guides/4-every-night.md explains it. Include it in .gitlab-ci.yml:
@@/hasSchedules@@
@@^hasSchedules@@
# Restore drills for merge requests. Written by `swarm-drill ci init gitlab --pull-requests`. Include it in .gitlab-ci.yml:
@@/hasSchedules@@
#   include:
#     - local: .gitlab/swarm-drill.yml

.swarm-drill:
  stage: test
  image: node:26-trixie # 26.10 or newer
  # Needs a runner with `privileged = true` and `volumes = ["/certs/client", "/cache"]`. On a dedicated runner with the shell executor,
  # remove `image`, `services` and the variables DOCKER_*: its engine, or its embedded lab, keeps the images.
  services:
    - name: docker:29-dind
      alias: docker
  variables:
    DOCKER_HOST: tcp://docker:2376
    DOCKER_TLS_CERTDIR: /certs
    DOCKER_TLS_VERIFY: '1'
    DOCKER_CERT_PATH: /certs/client
    SWARM_DRILL_CACHE: $CI_PROJECT_DIR/.cache/swarm-drill
    IMAGES: $CI_PROJECT_DIR/.cache/images.tar.zst
    FF_USE_FASTZIP: '1'
    RUNNER_AFTER_SCRIPT_TIMEOUT: 20m # large images take longer to save than the usual five minutes
  cache:
    - key:
        files: ['@@inInstalled@@package-lock.json']
      paths: ['@@inInstalled@@node_modules/']
      when: always
    - key: swarm-drill-images-$SWARM_DRILL_TAG
      paths: [.cache/images.tar.zst]
      when: always
  before_script:
    # Caches have to be in the work tree. Git ignores them here, so that evidence does not call the work tree changed.
    - mkdir -p .git/info && printf '%s\n' .cache/ node_modules/ reports/ >>.git/info/exclude
    # On a machine of its own, upgrades may hold the locks of apt for minutes.
    - for _ in $(seq 60); do apt-get update -qq && break; sleep 10; done
    - apt-get -o DPkg::Lock::Timeout=600 install -y -qq --no-install-recommends docker-cli zstd >/dev/null
    @@#packages@@
    - apt-get -o DPkg::Lock::Timeout=600 install -y -qq --no-install-recommends @@packages@@ >/dev/null || true # the run says what is missing
    @@/packages@@
    @@#isInstalled@@
    - @@install@@
    @@/isInstalled@@
    - for _ in $(seq 60); do docker version >/dev/null 2>&1 && break; sleep 1; done
    # A damaged file is dropped, and written again after the run. The runner has set `pipefail`.
    - if [ -f "$IMAGES" ]; then zstd --decompress --stdout "$IMAGES" | docker load || rm -f "$IMAGES"; fi
    # Build your own images here, under the names that the compose files use:
    # - docker build --tag registry.example.com/shop/web:latest .
    @@#project@@
    - cd "./@@.@@"
    @@/project@@
  after_script:
    # Once a week new images are fetched: the old file is dropped on Sundays.
    - if [ "$(date -u +%u)" = 7 ]; then rm -f "$IMAGES"; fi
    - names=$(docker image ls --format '{{.Repository}}:{{.Tag}}' | grep -v '<none>' || true)
    # The cache gets all images or none: a part of them would keep the next nights from starting.
    - if [ -n "$names" ] && [ ! -f "$IMAGES" ]; then docker save $names | zstd -T0 -3 --force -o "$IMAGES.part" && mv "$IMAGES.part" "$IMAGES"; fi
  artifacts:
    when: always
    paths: ['@@inProject@@reports/']
    exclude: ['@@inProject@@reports/latest']
    reports:
      junit: '@@inProject@@reports/*/junit.xml'

# Runs code that no one has reviewed, so it gets no protected variables.
swarm-drill-smoke:
  extends: .swarm-drill
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    SWARM_DRILL_TAG: smoke
  timeout: 45 minutes
  interruptible: true
  # Exit codes: 0 recovered, 1 not recovered, 2 inconclusive. Stopped by SIGINT, a run still cleans up and writes its report.
  script:
    - >-
      timeout --signal=INT --kill-after=5m 35m @@command@@ run --tag smoke --pass-with-no-drills
    - test -e reports/latest || exit 3
  # A job that ran no drill exits with 3, which GitLab shows as a warning.
  allow_failure:
    exit_codes: [3]
  artifacts:
    expire_in: 2 weeks
@@#hasSchedules@@

# Pipeline schedules set the variable SWARM_DRILL_TAG: nightly (17 1 * * *) and weekly (47 3 * * 0).
swarm-drill-night:
  extends: .swarm-drill
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $SWARM_DRILL_TAG
  timeout: 350 minutes
  interruptible: false
  # A second night waits until the first has ended: side by side on one runner, both would be slower than usual.
  resource_group: swarm-drill-night
  # SWARM_DRILL_SIGNING_KEY_FILE is a protected variable of the type File. SWARM_DRILL_LEDGER_TOKEN is a masked, protected variable: a
  # project access token with write_repository. git asks for it when it pushes, so it is in no argument and in no file.
  script:
    # With a user name, because the runner rewrites the address without one to its own token, which may not push.
    - git remote set-url origin "$CI_SERVER_PROTOCOL://swarm-drill@${CI_PROJECT_URL#*://}.git"
    - git config credential.helper '!f() { echo username=swarm-drill; echo "password=$SWARM_DRILL_LEDGER_TOKEN"; }; f'
    - if [ -f "${SWARM_DRILL_SIGNING_KEY_FILE:-}" ]; then chmod 600 "$SWARM_DRILL_SIGNING_KEY_FILE"; fi
    @@#files.length@@
    # Variables of the type File have what opens the backups.
    - |
    @@/files.length@@
      @@#files@@
      if [ -f "${@@name@@:-}" ] && [ ! -e @@path@@ ]; then install -D -m 600 "$@@name@@" @@path@@; fi
      @@/files@@
    - >-
      timeout --signal=INT --kill-after=10m 330m @@command@@ run --tag "$SWARM_DRILL_TAG"@@andSmoke@@ --ledger-branch swarm-drill-ledger
  artifacts:
    expire_in: 400 days
@@/hasSchedules@@
