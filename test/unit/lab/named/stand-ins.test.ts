// When an image that no registry delivers gets a substitute.
import { afterEach, expect, test, vi } from 'vitest';
import { canBuildImages } from '../../../../src/lab/image/images.ts';
import { standInAfter, whyNoStandIn } from '../../../../src/lab/named/find.ts';
import { parseImageName } from '../../../../src/lab/named/name.ts';
import { OFFLINE } from '../../../../src/lab/named/offline.ts';
import { needs } from '../../../support/needs.ts';

afterEach(() => void vi.unstubAllEnvs());

const CAN_BUILD = needs({ 'a machine that builds images': canBuildImages() });
const wanted = (image: string, isExact = false) => ({ name: parseImageName(image), isExact });
const listSubstituted = (images: readonly string[]): string[] =>
  images.filter((image) => standInAfter(wanted(image), 'unreachable'));

const SAME = [
  'postgres:17',
  'postgres:17.4-alpine',
  'mariadb:11',
  'mariadb:11.8.3-noble',
  'python:3.13-slim',
];
const OTHER = ['postgres:15', 'postgres:170', 'postgres', 'mariadb:11.4', 'mysql:8.4', 'redis:8'];

test('another major version is a substitute only with --offline', CAN_BUILD, () => {
  expect(listSubstituted([...SAME, ...OTHER])).toEqual(SAME);
  expect(whyNoStandIn(wanted('postgres:15'), 'unreachable')).toContain('--offline');
  vi.stubEnv(OFFLINE, '1');
  expect(listSubstituted(OTHER)).toEqual(OTHER);
});

test('an image that --image names gets none', CAN_BUILD, () => {
  vi.stubEnv(OFFLINE, '1');
  expect(standInAfter(wanted('postgres:17', true), 'unreachable')).toBeUndefined();
});
