# swarm-drill with the programs that read backups, for hosts without Node.js. See docs/reference/container-image.md.
# The base has to be Debian 13 with npm and Node.js 26.10 or newer. All other programs come from Debian's packages.
ARG BASE=node:26-trixie-slim

# Makes the npm package, and installs its dependencies at the versions of the lock file.
FROM ${BASE} AS package
WORKDIR /package
COPY package.json package-lock.json ./
RUN npm ci --omit=dev --ignore-scripts --no-audit --no-fund
WORKDIR /source
COPY . .
RUN npm pack --loglevel=warn \
 && tar --extract --file swarm-drill-*.tgz --directory /package --strip-components=1 \
 && chmod -R a+rX /package

FROM ${BASE}
ARG DEBIAN_FRONTEND=noninteractive
RUN apt-get update \
 && apt-get install --yes --no-install-recommends \
      borgbackup rclone restic \
      7zip age bzip2 gpg gpg-agent xz-utils \
      ca-certificates docker-cli docker-compose git libnss-wrapper openssh-client tini \
 && rm -rf /var/lib/apt/lists/*
COPY --from=package /package /usr/local/lib/node_modules/swarm-drill
# The container runs as whoever calls it, so every user may write to the home directory.
RUN ln -s ../lib/node_modules/swarm-drill/entry/swarm-drill.mjs /usr/local/bin/swarm-drill \
 && ln -s ../lib/node_modules/swarm-drill/entry/swarm-drill-verify.mjs /usr/local/bin/swarm-drill-verify \
 && install -d -m 1777 /home/swarm-drill
ENV HOME=/home/swarm-drill SWARM_DRILL_IN_IMAGE=1
USER nobody
# Drills keep off an engine that has other people's containers. This label marks the image's containers as swarm-drill's own.
LABEL swarm-drill.tool=""
ENTRYPOINT ["tini", "-s", "--", "sh", "/usr/local/lib/node_modules/swarm-drill/entry/container.sh"]
CMD ["--help"]
