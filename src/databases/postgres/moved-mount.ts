// Since version 18, the official image keeps its data in /var/lib/postgresql/<version>/docker, and refuses a mount at the earlier path.
// https://github.com/docker-library/postgres/pull/1259
import { parseImageName, shortNameOf } from '../../lab/named/name.ts';
import type { MovedMount } from '../database.ts';
import type { Described } from '../described.ts';

/** The official image, and those that are built on it. */
const OFFICIAL = /^(?:postgres|postgis|pgvector|timescaledb)$/;

/** As in `18.1-alpine`, `18-3.6` and `2.23.0-pg18`. */
const MAJOR = /(?<=\bpg)\d\d\b|^\d\d(?!\d|.*\bpg\d)/;

export function findMovedMount({ image, environment }: Described): MovedMount | undefined {
  if (!OFFICIAL.test(shortNameOf(image)) || environment['PGDATA']) return undefined;
  const { repository, tag } = parseImageName(image);
  const isNewest = repository === 'library/postgres' && /^(?:latest|alpine|bookworm|trixie)/.test(tag);
  return isNewest || Number(MAJOR.exec(tag)?.[0]) >= 18
    ? { from: '/var/lib/postgresql/data', to: '/var/lib/postgresql' }
    : undefined;
}
