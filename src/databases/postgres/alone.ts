// The server that a Postgres dump needs: its major version, its extensions and its encoding.
import { shortNameOf } from '../../lab/named/name.ts';
import { type Alone, type DumpStart, HOW_TO_PASS, type Lacking } from '../alone.ts';
import { navicatVersionIn, preambleOf } from '../common/preamble.ts';
import { versionIn } from './load/archive.ts';
import { timescaleVersionIn } from './timescale-version.ts';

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
    const [major, extensions] = [majorOf(start), extensionsIn(start)];
    if (!major || !extensions.includes('timescaledb')) return major && imageWith(extensions, major);
    const timescale = timescaleVersionIn(start);
    return timescale && imageWith(extensions, major, timescale);
  },
  usualImage: (start) => imageWith(extensionsIn(start), majorOf(start) ?? USUAL),
  unpublished: [
    [/^postgres:8\.[0-3]$/, 'postgres:8.4'],
    [/^postgres:(1[0-4])(?:beta|rc)\d$/, 'postgres:$1'],
  ],
  service,
  entry: (path) => ({ postgres: path }),
  inDirectory: [/^toc\.dat$/],
  findLacking,
};

/** Their scripts for the first start create extensions, maybe in other schemas than the dump has them. */
const PREINSTALLS = /^(?:postgis|timescaledb)/;

function service(start: DumpStart, image: string): Record<string, unknown> {
  const skipsScripts =
    PREINSTALLS.test(shortNameOf(image)) && extensionsIn(start).some((name) => PREINSTALLS.test(name));
  // Such a database may have text that is not valid in any other encoding.
  const hasNoEncoding = /SET client_encoding = '(\w+)'/.exec(start.text)?.[1] === 'SQL_ASCII';
  return {
    environment: {
      POSTGRES_HOST_AUTH_METHOD: 'trust',
      ...(hasNoEncoding && { POSTGRES_INITDB_ARGS: '--encoding=SQL_ASCII' }),
    },
    volumes: [
      // Docker's 64 MB of shared memory are too few to build a large index in parallel.
      { type: 'tmpfs', target: '/dev/shm' },
      ...(skipsScripts ? [{ type: 'tmpfs', target: '/docker-entrypoint-initdb.d' }] : []),
    ],
    // TimescaleDB's scripts would raise it: a query locks each chunk of its table.
    ...(skipsScripts && { command: ['postgres', '-c', 'max_locks_per_transaction=1024'] }),
  };
}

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

/** By the first major version of Postgres, a release that has an image. Those of 3.7 lack the address standardizer and the Tiger geocoder. */
const POSTGIS = [
  [19, '3.7'],
  [18, '3.6'],
  [13, '3.5'],
  [12, '3.4'],
  [11, '3.3'],
] as const;

const postgisFor = (major: number): string => POSTGIS.find(([since]) => major >= since)?.[1] ?? '3.2';

/** @param timescale such as `2.14.2`; undefined if it is unknown */
type ImageOf = (major: number, timescale: string | undefined) => string;

/** It has all of these extensions. */
const imageWithAll: ImageOf = (major, timescale) =>
  `timescale/timescaledb-ha:pg${major}${timescale ? `-ts${timescale.replace(/\.\d+$/, '')}` : ''}`;

const IMAGES: readonly (readonly [extension: RegExp, image: ImageOf])[] = [
  [/^(?:postgis|address_standardizer)/, (major) => `postgis/postgis:${major}-${postgisFor(major)}`],
  [/^vector$/, (major) => `pgvector/pgvector:pg${major}`],
  [/^timescaledb$/, (major, timescale = 'latest') => `timescale/timescaledb:${timescale}-pg${major}`],
  [/^timescaledb_toolkit$/, imageWithAll],
];

function imageWith(extensions: readonly string[], major: string, timescale?: string): string {
  const [needed, other] = IMAGES.filter(([pattern]) => extensions.some((name) => pattern.test(name)));
  if (!needed) return `postgres:${major}`;
  // These images have no beta versions.
  return (other ? imageWithAll : needed[1])(Number.parseFloat(major), timescale);
}

/** Since version 15, and before it. */
const MISSING =
  /extension "([^"]+)" is not available|could not open extension control file ".*\/(.+)\.control"/;
const OF_SUPABASE = /^(?:supabase_vault|pg_graphql|pgsodium|pg_net|pgjwt|wrappers)$/;
const ONLY_HOSTED = /^(?:neon|aws_|rds_|apg_|google_|azure)/;

const OTHER_TIMESCALE = /catalog version mismatch, expected "[\d.]+" seen "([\d.]+)"/;
const NO_LOCALE =
  /invalid (?:LC_\w+ )?locale name|could not create locale|invalid value for parameter "lc_|collation "(?:pg_catalog\.[^"]+|[^".]+)" for encoding/;
const AT_LIMIT = /out of (?:shared )?memory|server closed the connection|connection to server was lost/;

function findLacking(errors: readonly string[], image: string): Lacking | undefined {
  const [first = ''] = errors;
  const [, major = USUAL] = /pg(\d+)[^:/]*$/.exec(image) ?? /:\D*(\d+)[^:/]*$/.exec(image) ?? [];
  // TimescaleDB compares the versions last. Its catalog may have refused rows before.
  const [mismatch, timescale] = errors.map((one) => OTHER_TIMESCALE.exec(one)).find(Boolean) ?? [];
  if (mismatch)
    return {
      cause: { error: mismatch },
      advice: `Use an image with TimescaleDB ${timescale}, such as ${imageWith(['timescaledb'], major, timescale)}: ${HOW_TO_PASS}`,
    };
  if (NO_LOCALE.test(first))
    return {
      cause: { error: first },
      advice: `Use an image of Postgres ${major} with that locale: ${HOW_TO_PASS} No image has the locales of Windows: dump each database with \`pg_dump\`, without --create.`,
    };
  if (AT_LIMIT.test(first))
    return {
      cause: { error: first },
      advice:
        "Run the drill on a machine with more memory, or with production's settings: write a drill file that names your compose file.",
    };
  return MISSING.test(first) ? findExtensions(errors, image, major) : undefined;
}

function findExtensions(errors: readonly string[], image: string, major: string): Lacking {
  const extensions = [...new Set(errors.flatMap((one) => MISSING.exec(one)?.slice(1).find(Boolean) ?? []))];
  const hosted = extensions.filter((name) => ONLY_HOSTED.test(name));
  const others = extensions.filter((name) => !hosted.includes(name));
  const known = others.some((name) => OF_SUPABASE.test(name))
    ? 'supabase/postgres:<the version of your project>'
    : others.every((name) => IMAGES.some(([pattern]) => pattern.test(name))) && imageWith(others, major);
  const sentences = [
    others.length > 0 &&
      `Use ${known && known !== image ? `the image ${known}` : `an image of Postgres ${major} with ${others.join(', ')}`}: ${HOW_TO_PASS}`,
    hosted.length > 0 &&
      `Only the hosted service has ${hosted.join(', ')}, so make the dump with ${hosted.map((name) => `--exclude-extension=${name}`).join(' ')} (pg_dump 17 or newer).`,
  ];
  return { cause: { extensions }, advice: sentences.filter(Boolean).join(' ') };
}
