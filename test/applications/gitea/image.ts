// Gitea of conda-forge, laid out like its makers' image: s6 runs Gitea and sshd, and all data is in /data.
import { postgresImage } from '../../../src/lab/image/recipes.ts';
import type { StandInImage } from '../../support/image-archive.ts';
import { textOf, USUAL_PATH } from '../support/recipes.ts';

export const GITEA_IMAGE: StandInImage = {
  names: ['gitea/gitea:1.25'],
  exposedPorts: ['22/tcp', '3000/tcp'],
  base: {
    role: 'gitea',
    registry: { base: 'debian:trixie-slim' },
    debian: {
      packages: ['git', 'openssh-server', 's6', 'systemd-standalone-sysusers', 'util-linux'],
      without: ['perl'],
      before: [
        'echo "git:*:1000:1000::/data/git:/bin/bash" >>"$1/etc/passwd"; echo git:x:1000: >>"$1/etc/group"',
      ],
      after: [
        'micromamba create --yes --quiet --no-deps --override-channels --channel conda-forge --prefix "$1/opt/gitea" gitea=1.25',
        'cp "$1/opt/gitea/bin/gitea" "$1/usr/local/bin/" && rm -r "$1/opt/gitea" "$1"/etc/ssh/ssh_host_*',
      ],
      files: {
        'usr/bin/entrypoint': textOf('gitea/entrypoint.sh'),
        'etc/templates/app.ini': textOf('gitea/app.ini'),
        'etc/s6/gitea/run':
          '#!/bin/sh\nHOME=/data/git exec setpriv --reuid=git --regid=git --clear-groups gitea web\n',
        // The container ends with Gitea.
        'etc/s6/gitea/finish': '#!/bin/sh\nexec s6-svscanctl -t /etc/s6\n',
        'etc/s6/openssh/run': '#!/bin/sh\nexec /usr/sbin/sshd -D -e -h /data/ssh/ssh_host_ed25519_key\n',
      },
      changes: [
        USUAL_PATH,
        'ENV USER=git',
        'ENV GITEA_CUSTOM=/data/gitea',
        'ENV GITEA_WORK_DIR=/data/gitea',
        'ENTRYPOINT ["/usr/bin/entrypoint"]',
        'CMD ["s6-svscan", "/etc/s6"]',
        'VOLUME /data',
      ],
    },
  },
};

export const POSTGRES_IMAGE: StandInImage = {
  names: ['postgres:17'],
  base: postgresImage,
  volumes: ['/var/lib/postgresql/data'],
  exposedPorts: ['5432/tcp'],
};
