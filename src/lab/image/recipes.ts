// Images of common software: pulled by name, or built from Debian packages.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ImageRecipe } from '../lab.ts';
import { sha256 } from '../../support/sha256.ts';

const entrypointOf = (software: string) => ({
  'usr/local/bin/docker-entrypoint.sh': readFileSync(
    join(import.meta.dirname, `${software}-entrypoint.sh`),
    'utf8',
  ),
});

/** The scripts of Debian's packages, without the links to 200 manual pages, which take a quarter of the installation. */
const NO_MANUAL_LINKS = `cd "$1/usr/share" && mkdir -p postgresql-common
  place=/usr/share/postgresql-common
  chroot "$1" dpkg-divert --quiet --no-rename --divert $place/original --add $place/maintscripts-functions
  echo ". $place/original; _link_manpages() { :; }" >postgresql-common/maintscripts-functions`;

/** As in the official image, one locale is compiled, and `localedef` has the sources of all others. */
const LOCALE_OF_IMAGE = `chroot "$1" sh -ec '
  cd "$(mktemp -d)"
  apt-get download locales/$(. /etc/os-release && echo "$VERSION_CODENAME")
  dpkg-deb --extract locales_*.deb .
  cp -r usr/share/i18n /usr/share/
  localedef --no-archive --inputfile en_US --charmap UTF-8 en_US.utf8
  rm -r "$PWD"'`;

/** PostgreSQL 17. */
export const postgresImage: ImageRecipe = {
  role: 'postgres',
  registry: 'postgres:17.6-trixie',
  debian: {
    packages: ['postgresql-17', 'libnss-wrapper', 'util-linux'],
    before: [
      NO_MANUAL_LINKS,
      // The official image's user ids, and no cluster created during installation.
      'echo postgres:x:999:999::/var/lib/postgresql:/bin/bash >>"$1/etc/passwd"; echo postgres:x:999: >>"$1/etc/group"',
      'mkdir -p "$1/etc/postgresql-common"; echo create_main_cluster=false >"$1/etc/postgresql-common/createcluster.conf"',
    ],
    // The JIT compiler takes 160 MB and is not needed.
    without: ['libllvm19', 'locales'],
    after: [
      'rm -rf "$1"/usr/lib/postgresql/17/lib/bitcode "$1"/usr/lib/postgresql/17/lib/llvmjit*',
      LOCALE_OF_IMAGE,
      // For a container with `user:`.
      'install -d -m 3777 -o 999 -g 999 "$1/run/postgresql" "$1/var/lib/postgresql/data"',
    ],
    files: entrypointOf('postgres'),
    changes: [
      'ENV PATH=/usr/lib/postgresql/17/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      'ENV PGDATA=/var/lib/postgresql/data',
      'ENTRYPOINT ["docker-entrypoint.sh"]',
      'CMD ["postgres"]',
      'STOPSIGNAL SIGINT',
    ],
  },
};

/** Valkey 8. */
export const valkeyImage: ImageRecipe = {
  role: 'valkey',
  registry: 'valkey/valkey:8.1.4-trixie',
  debian: {
    packages: ['valkey-server', 'util-linux'],
    before: [
      // The official image's user ids.
      'echo valkey:x:999:999::/data:/usr/sbin/nologin >>"$1/etc/passwd"; echo valkey:x:999: >>"$1/etc/group"',
    ],
    after: ['mkdir -p "$1/data"; chown 999:999 "$1/data"; chmod 1777 "$1/data"'],
    files: entrypointOf('valkey'),
    changes: ['WORKDIR /data', 'ENTRYPOINT ["docker-entrypoint.sh"]', 'CMD ["valkey-server"]'],
  },
};

const mysqlFamily = (packages: readonly string[], server: string): ImageRecipe['debian'] => ({
  packages: [...packages, 'util-linux', 'zstd', 'xz-utils'],
  // For scripts that nothing here runs.
  without: ['perl'],
  before: [
    // The official images' user ids.
    'echo mysql:x:999:999::/var/lib/mysql:/bin/bash >>"$1/etc/passwd"; echo mysql:x:999: >>"$1/etc/group"',
  ],
  // MySQL refuses to start without the second one.
  after: [
    'mkdir -p "$1/docker-entrypoint-initdb.d" "$1/var/lib/mysql-files"; chown 999:999 "$1/var/lib/mysql-files"',
  ],
  files: entrypointOf('mariadb'),
  changes: ['ENTRYPOINT ["docker-entrypoint.sh"]', `CMD ["${server}"]`, 'VOLUME /var/lib/mysql'],
});

/** MariaDB 11.8. */
export const mariadbImage: ImageRecipe = {
  role: 'mariadb',
  registry: 'mariadb:11.8',
  debian: mysqlFamily(['mariadb-server-core', 'mariadb-client', 'mariadb-backup'], 'mariadbd'),
};

/** Only Debian's unstable release has a MySQL server. */
export const mysqlImage: ImageRecipe = {
  role: 'mysql',
  registry: 'mysql:8.4',
  debian: { suite: 'sid', ...mysqlFamily(['mysql-server-core', 'mysql-client'], 'mysqld') },
};

/** Deploys the projects of `docker compose`. */
export const composeImage: ImageRecipe = {
  role: 'compose',
  registry: 'docker:28.5.2-cli',
  debian: { packages: ['docker-cli', 'docker-compose'] },
};

/** What a manager has when people restore on it: a shell, Docker with its plugins, backup programs, clients of databases, and what unpacks and fetches. */
const managerImage: ImageRecipe = {
  role: 'manager',
  registry: { base: 'debian:trixie-slim' },
  debian: {
    packages: [
      'age',
      'borgbackup',
      'bzip2',
      'ca-certificates',
      'curl',
      'docker-buildx',
      'docker-cli',
      'docker-compose',
      'gettext-base',
      'git',
      'gpg',
      'gpg-agent',
      'hostname',
      'iproute2',
      'jq',
      'less',
      'make',
      'mariadb-client',
      'mariadb-client-compat',
      'openssh-client',
      'postgresql-client',
      'procps',
      'python-is-python3',
      'python3',
      'rclone',
      'restic',
      'rsync',
      'sqlite3',
      'sudo',
      'unzip',
      'wget',
      'xz-utils',
      'zstd',
    ],
  },
};

/** Returns the image of a manager with these Debian packages, too. Each has its own role: the drills of a run share one lab. */
export function managerWith(packages: readonly string[] = []): ImageRecipe {
  const more = [...new Set(packages)].sort();
  if (more.length === 0) return managerImage;
  return {
    ...managerImage,
    role: `manager-${sha256(more.join(' ')).slice(0, 8)}`,
    debian: { packages: [...managerImage.debian.packages, ...more] },
  };
}
