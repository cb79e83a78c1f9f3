import { expect, test } from 'vitest';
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
  expect(imageFor('16.4', '16.4', 'vector', 'postgis')).toBe('timescale/timescaledb-ha:pg16');
});

test('advises to leave out an extension that only the hosted service has', () => {
  const errors = [
    'ERROR: extension "aws_s3" is not available',
    'ERROR: could not open extension control file "/usr/share/extension/vector.control"',
  ];
  expect(POSTGRES_ALONE.findLacking?.(errors, 'postgres:14')).toEqual({
    extensions: ['aws_s3', 'vector'],
    advice: expect.stringMatching(/pgvector\/pgvector:pg14.*--exclude-extension=aws_s3/),
  });
});

test('blames no extension if another error came first', () => {
  const errors = ['ERROR: syntax error at end of input', 'ERROR: extension "vector" is not available'];
  expect(POSTGRES_ALONE.findLacking?.(errors, 'postgres:17')).toBeUndefined();
});
