// Debian's Prometheus and promtool, laid out like the upstream image: it runs as nobody, with its database in /prometheus.
import type { StandInImage } from '../../support/image-archive.ts';
import { USUAL_PATH } from '../support/recipes.ts';

export const PROMETHEUS_IMAGE: StandInImage = {
  names: ['prom/prometheus:latest'],
  user: 'nobody',
  base: {
    role: 'prometheus',
    registry: { base: 'debian:trixie-slim' },
    debian: {
      packages: ['prometheus', 'promtool'],
      after: ['chroot "$1" install --directory --owner=nobody --group=nogroup /prometheus'],
      changes: [
        USUAL_PATH,
        'WORKDIR /prometheus',
        'ENTRYPOINT ["prometheus"]',
        'VOLUME /prometheus',
        'EXPOSE 9090/tcp',
      ],
    },
  },
};
