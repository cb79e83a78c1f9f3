// Debian's Synapse, laid out like the upstream image: it runs as user 991, with its configuration, keys and media in /data.
import type { StandInImage } from '../../support/image-archive.ts';
import { USUAL_PATH } from '../support/recipes.ts';

export const SYNAPSE_IMAGE: StandInImage = {
  names: ['matrixdotorg/synapse:latest'],
  user: '991:991',
  base: {
    role: 'synapse',
    registry: { base: 'debian:sid-slim' },
    debian: {
      // No stable release has the package.
      suite: 'sid',
      packages: ['matrix-synapse', 'python3-psycopg2', 'openssl'],
      before: [
        'echo matrix-synapse matrix-synapse/server-name string unused.test | chroot "$1" debconf-set-selections',
      ],
      changes: [
        USUAL_PATH,
        'ENTRYPOINT ["python3", "-m", "synapse.app.homeserver", "--config-path=/data/homeserver.yaml"]',
        'EXPOSE 8008/tcp',
      ],
    },
  },
};
