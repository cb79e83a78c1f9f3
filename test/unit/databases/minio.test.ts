// What the restore of MinIO refuses before it copies anything.
import { expect, test } from 'vitest';
import { MINIO } from '../../../src/databases/minio/minio.ts';

const service = { name: 'minio', image: 'minio/minio', environment: {}, run: '', mounts: [] };
const unexpected = () => Promise.reject(new Error('the restore has begun'));

const restore = (...paths: string[]) =>
  MINIO.tool?.(service)?.restore({
    service,
    path: '/minio',
    entries: paths.map((path) => ({ path })),
    into: undefined,
    start: unexpected,
    copy: unexpected,
    run: unexpected,
  });

test('refuses a mirror only if mc has left an object incomplete', async () => {
  await expect(restore('photos/6.jpg', 'photos/7.jpg')).rejects.toThrow('the restore has begun');
  await expect(restore('photos/6.jpg', 'photos/7.jpg.part.minio')).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringContaining('left 1 object incomplete'),
  });
});
