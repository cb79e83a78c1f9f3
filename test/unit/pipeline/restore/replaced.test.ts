// What another version of a database server proves than the compose file names.
import { expect, test } from 'vitest';
import type { ImageFact } from '../../../../src/lab/lab.ts';
import { judgeOf } from '../../../../src/pipeline/restore/replaced.ts';
import { finding } from '../../../../src/support/errors.ts';

const text = (version: string): string =>
  `--\n-- PostgreSQL database dump\n--\n\n-- Dumped by pg_dump version ${version}\n`;
const mariadb = (version: string): string => `-- MariaDB dump 10.19\n-- Server version\t${version}-MariaDB\n`;

const judge = (image: string, dump: string, origin: ImageFact['origin'] = 'debian') =>
  judgeOf(
    image,
    [{ role: 'db', reference: image, digest: 'sha256:1', source: 'Debian', origin }],
    Buffer.from(dump, 'latin1'),
  );

test.for([
  ['postgres:15', text('17.6'), true],
  ['postgres:15-alpine', 'PGDMP\x01\x10\0\x04\x08\x03\0\0\0\0\0\0\0\x0415.2\0\x04\0\0\x0017.6', true],
  ['postgres:17', text('17.6'), false],
  ['postgres:17.2', text('17.6'), false],
  ['postgres:latest', text('17.6'), false],
  ['mariadb:10.11', mariadb('11.8.3'), true],
  ['mariadb:10.11', mariadb('10.11.9'), false],
  ['mariadb:11', mariadb('11.8.3'), false],
  ['redis:6.2', 'REDIS0011\xfa\tredis-ver\x057.2.4', true],
  ['redis:7.2-alpine', 'REDIS0011\xfa\tredis-ver\x057.2.4', false],
] as const)('%s, and a dump that begins with %j: unproven is %s', ([image, dump, isUnproven]) => {
  const { unproven, replaced } = judge(image, dump);
  expect(replaced).toMatchObject({ image });
  expect(unproven !== undefined).toBe(isUnproven);
  expect(judge(image, dump, 'registry')).toMatchObject({ unproven: undefined, replaced: undefined });
});

test('blames the lab for what only a newer server reads, and the dump for anything else', () => {
  const refused = finding("Can't handle RDB format version 12", { code: 'not-loaded' });
  expect(judge('redis:8', 'REDIS0012').explain(refused)).toMatchObject({ blame: 'lab', code: 'not-loaded' });
  expect(judge('redis:8', 'REDIS0012', 'registry').explain(refused)).toBe(refused);
  const ofModule = finding("no matching module type 'ReJSON-RL'", { code: 'not-loaded' });
  expect(judge('redis:8', 'REDIS0011').explain(ofModule)).toMatchObject({ blame: 'lab' });
  const cutOff = finding('the dump ends too early', { code: 'dump-failed' });
  expect(judge('postgres:15', text('15.2')).explain(cutOff)).toBe(cutOff);
  expect(judge('postgres:18', text('18.1')).explain(cutOff)).toMatchObject({ blame: 'lab' });
});
