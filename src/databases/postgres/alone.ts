// The image that a Postgres dump needs: its major version, and its extensions.
import type { Alone, DumpStart, Lacking } from '../alone.ts';
import { navicatVersionIn, preambleOf } from '../common/preamble.ts';
import { versionIn } from './load/archive.ts';

const USUAL = '17';

export const POSTGRES_ALONE: Alone = {
  wrote: ({ kind }) => kind === 'pg-custom' || kind === 'pg-tar' || kind === 'sql',
  sqlSigns: [
    /^-- (?:PostgreSQL database|Adminer\w* \S+ PostgreSQL)|^ *Target Server Type *: (?:PGSQL|PostgreSQL)/m,
    /^(?:SET (?:statement_timeout|client_encoding|search_path|session_replication_role)|\\c(?:onnect)? )/m,
    /^(?:COPY .{1,2000} FROM stdin|CREATE EXTENSION|(?:CREATE|DROP) TABLE (?:IF(?: NOT)? EXISTS )?"?public"?\.)/im,
    /^(?!--)[^'\n]{0,200}\b(?:character varying|timestamptz|jsonb|OWNER TO)\b/im,
  ],
  imageFor(start) {
    const major = majorOf(start);
    return major && imageWith(extensionsIn(start), major);
  },
  usualImage: `postgres:${USUAL}`,
  usualImageFor: (start) => imageWith(extensionsIn(start), USUAL),
  unpublished: [[/^postgres:8\.[0-3]$/, 'postgres:8.4']],
  service: () => ({
    environment: { POSTGRES_HOST_AUTH_METHOD: 'trust' },
    // Docker's 64 MB of shared memory are too few to build a large index in parallel.
    volumes: [{ type: 'tmpfs', target: '/dev/shm' }],
  }),
  entry: (path) => ({ postgres: path }),
  inDirectory: [/^toc\.dat$/],
  findLacking,
};

const extensionsIn = ({ text }: DumpStart): string[] =>
  [...text.matchAll(/CREATE EXTENSION IF NOT EXISTS "?([\w-]+)/g)].map(([, name = '']) => name);

/** The version of pg_dump counts, not that of the dumped server: an older server may be unable to read what it writes. */
function majorOf({ kind, text }: DumpStart): string | undefined {
  const version =
    kind === 'sql'
      ? (/^-- (?:Dumped by pg_dump version|Adminer\w* \S+ PostgreSQL) (\S+)/m.exec(text)?.[1] ??
        navicatVersionIn(preambleOf(text))?.join('.'))
      : versionIn(Buffer.from(text.slice(0, 1024), 'latin1'));
  return /^(?:[89]\.\d|\d+(?:(?:beta|rc)\d)?)/.exec(version ?? '')?.[0];
}

/** The newest release of PostGIS that has an image for the major version. */
const postgisFor = (major: number): string =>
  major >= 18 ? '3.6' : major >= 13 ? '3.5' : major === 12 ? '3.4' : major === 11 ? '3.3' : '3.2';

const IMAGES: readonly (readonly [extension: RegExp, image: (major: string) => string])[] = [
  [/^(?:postgis|address_standardizer)/, (major) => `postgis/postgis:${major}-${postgisFor(Number(major))}`],
  [/^vector$/, (major) => `pgvector/pgvector:pg${major}`],
  [/^timescaledb$/, (major) => `timescale/timescaledb:latest-pg${major}`],
];

function imageWith(extensions: readonly string[], major: string): string {
  const [needed, other] = IMAGES.filter(([pattern]) => extensions.some((name) => pattern.test(name)));
  // This image has all three.
  if (other) return `timescale/timescaledb-ha:pg${major}`;
  return needed ? needed[1](major) : `postgres:${major}`;
}

/** Since version 15, and before it. */
const MISSING =
  /extension "([^"]+)" is not available|could not open extension control file ".*\/(.+)\.control"/;
const OF_SUPABASE = /^(?:supabase_vault|pg_graphql|pgsodium|pg_net|pgjwt|wrappers)$/;
const ONLY_HOSTED = /^(?:neon|aws_|rds_|apg_|google_|azure)/;

function findLacking(errors: readonly string[], image: string): Lacking | undefined {
  if (!MISSING.test(errors[0] ?? '')) return undefined;
  const extensions = [...new Set(errors.flatMap((one) => MISSING.exec(one)?.slice(1).find(Boolean) ?? []))];
  const hosted = extensions.filter((name) => ONLY_HOSTED.test(name));
  const others = extensions.filter((name) => !hosted.includes(name));
  const [, major = '17'] = /:\D*(\d+)[^:/]*$/.exec(image) ?? [];
  const known = others.some((name) => OF_SUPABASE.test(name))
    ? 'supabase/postgres:<the version of your project>'
    : others.every((name) => IMAGES.some(([pattern]) => pattern.test(name))) && imageWith(others, major);
  const sentences = [
    others.length > 0 &&
      `Use ${known && known !== image ? `the image ${known}` : `an image of Postgres ${major} with ${others.join(', ')}`}: pass it with --image, or set \`image\` in the restore target.`,
    hosted.length > 0 &&
      `Only the hosted service has ${hosted.join(', ')}, so make the dump with ${hosted.map((name) => `--exclude-extension=${name}`).join(' ')} (pg_dump 17 or newer).`,
  ];
  return { extensions, advice: sentences.filter(Boolean).join(' ') };
}
