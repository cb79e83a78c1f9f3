// When an image of the lab counts as the one that production runs.
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { readManifest } from '../../../../../src/pipeline/verify/production/manifest/read.ts';
import { readStack } from '../../../../../src/project/compose/read-stack.ts';
import { findOtherImages } from '../../../../../src/pipeline/verify/production/images.ts';
import { manifestBytes } from '../../../../support/manifest-bytes.ts';
import { ROOT } from '../../../../support/program.ts';

const stack = await readStack('shop', [join(ROOT, 'fixtures/shop/shop.yml')], {});
const db = {
  record: 'service',
  project: 'shop',
  service: 'db',
  image: 'postgres:17',
  digests: [],
  isRunning: true,
} as const;
const bytes = await manifestBytes(new Date(), {}, [
  { ...db, imageId: 'stopped', isRunning: false },
  { ...db, imageId: 'wiki', project: 'wiki' },
  { ...db, imageId: 'id', digests: ['digest'] },
]);
const manifest = await readManifest(async () => Readable.from([bytes]), 'it');
const compare = (imageId: string, digest?: string, aliases?: string[]) =>
  findOtherImages([manifest], [stack], [{ fullName: 'shop_db', imageId, digest, aliases }]);

test('the same ID or the same digest is the same image', () => {
  expect([...compare('id'), ...compare('of another platform', 'digest')]).toEqual([]);
});

test('an image is also the same under one of its other digests', () => {
  expect(compare('config', 'index', ['manifest', 'id'])).toEqual([]);
  expect(compare('config', 'index', ['manifest'])).toHaveLength(1);
});

test.for(['newer', 'stopped', 'wiki'])('the image "%s" is not the one that production runs', (lab) => {
  expect(compare(lab)).toEqual([{ service: 'db', production: 'id', lab }]);
});
