import { deflateSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { chooseImage } from '../../../../src/databases/alone.ts';
import { POSTGRES_ALONE } from '../../../../src/databases/postgres/alone.ts';

function imageFor(server: string, client: string, ...extensions: string[]) {
  const text = [
    `-- Dumped from database version ${server}`,
    `-- Dumped by pg_dump version ${client}`,
    ...extensions.map((name) => `CREATE EXTENSION IF NOT EXISTS ${name} WITH SCHEMA public;`),
  ].join('\n');
  return POSTGRES_ALONE.imageFor({ kind: 'sql', text });
}

test('takes the major version of pg_dump, whose output an older server may refuse', () => {
  expect(imageFor('15.8', '17.5 (Debian 17.5-1)')).toBe('postgres:17');
  expect(imageFor('9.6.24', '9.6.24')).toBe('postgres:9.6');
});

test('takes an image that has the extensions', () => {
  expect(imageFor('16.4', '16.4', 'pgcrypto', '"uuid-ossp"')).toBe('postgres:16');
  expect(imageFor('16.4', '16.4', 'vector')).toBe('pgvector/pgvector:pg16');
  expect(imageFor('18.0', '18.0', 'postgis_topology')).toBe('postgis/postgis:18-3.6');
  expect(imageFor('19.0', '19.0', 'postgis')).toBe('postgis/postgis:19-3.7');
  expect(imageFor('16.4', '16.4', 'vector', 'postgis')).toBe('timescale/timescaledb-ha:pg16');
});

test('advises to leave out an extension that only the hosted service has', () => {
  const errors = [
    'ERROR: extension "aws_s3" is not available',
    'ERROR: could not open extension control file "/usr/share/extension/vector.control"',
  ];
  expect(POSTGRES_ALONE.findLacking?.(errors, 'postgres:14')).toEqual({
    cause: { extensions: ['aws_s3', 'vector'] },
    advice: expect.stringMatching(/pgvector\/pgvector:pg14.*--exclude-extension=aws_s3/),
  });
});

test('blames no extension if another error came first', () => {
  const errors = ['ERROR: syntax error at end of input', 'ERROR: extension "vector" is not available'];
  expect(POSTGRES_ALONE.findLacking?.(errors, 'postgres:17')).toBeUndefined();
});

const TIMESCALE = 'CREATE EXTENSION IF NOT EXISTS timescaledb WITH SCHEMA public;\n';
const METADATA = 'install_timestamp\t2026-01-02\tt\ntimescaledb_version\t2.14.2\tf\n';

test.for([
  [METADATA, 'timescale/timescaledb:2.14.2-pg16'],
  [
    "INSERT INTO metadata VALUES ('timescaledb_version', '2.14.2', false);",
    'timescale/timescaledb:2.14.2-pg16',
  ],
  [
    `CREATE EXTENSION IF NOT EXISTS timescaledb_toolkit;\n${METADATA}`,
    'timescale/timescaledb-ha:pg16-ts2.14',
  ],
  ['', 'timescale/timescaledb:latest-pg16'],
])('takes the version of TimescaleDB from %j', ([rows, image]) => {
  const text = `-- Dumped by pg_dump version 16.4\n${TIMESCALE}${rows}`;
  const chosen = chooseImage(POSTGRES_ALONE, { kind: 'sql', text });
  expect(chosen.image).toBe(image);
  expect('deploy' in chosen, 'is marked as a guess').toBe(rows === '');
});

test('finds that version in the compressed rows of an archive', () => {
  const block = (rows: string): string => `\x01\0\x07\0\0\0\0\x40\0\0\0${rows}\0\0\0\0\0`;
  const rows = block('x\x9cnot zlib') + block(deflateSync(METADATA).toString('latin1'));
  const text = `PGDMP\0\x04\0\0\x0016.4${TIMESCALE}${rows}`;
  expect(POSTGRES_ALONE.imageFor({ kind: 'pg-custom', text })).toBe('timescale/timescaledb:2.14.2-pg16');
});

test.for([
  ['postgis/postgis:17-3.5', 'CREATE EXTENSION IF NOT EXISTS postgis WITH SCHEMA gis;', true],
  // Of `pg_dump --schema`: it counts on the extension of the image.
  ['postgis/postgis:17-3.5', 'CREATE TABLE places (spot public.geometry);', false],
  ['supabase/postgres:17', 'CREATE EXTENSION IF NOT EXISTS postgis WITH SCHEMA gis;', false],
] as const)('whether %s skips its scripts for %s: %s', ([image, text, skips]) => {
  const service = JSON.stringify(POSTGRES_ALONE.service?.({ kind: 'sql', text }, image));
  expect(service.includes('/docker-entrypoint-initdb.d')).toBe(skips);
});
