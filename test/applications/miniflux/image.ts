// Debian's Miniflux, and a backup sidecar with pg_dump and restic. They share one file system, so the tests build only one.
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import type { StandInImage } from '../../support/image-archive.ts';

const base: ImageRecipe = {
  role: 'miniflux',
  registry: { base: 'debian:trixie-slim' },
  debian: {
    packages: ['ca-certificates', 'curl', 'miniflux', 'postgresql-client-17', 'restic'],
    without: ['perl'],
    changes: ['ENV PATH=/usr/lib/postgresql/17/bin:/usr/local/bin:/usr/sbin:/usr/bin'],
  },
};

export const MINIFLUX_IMAGES: readonly StandInImage[] = [
  {
    names: ['miniflux/miniflux:2'],
    base,
    cmd: ['/usr/bin/miniflux'],
    env: { LISTEN_ADDR: '0.0.0.0:8080' },
    user: '65534',
    exposedPorts: ['8080/tcp'],
  },
  { names: ['feeds/backup:1'], base },
];
