// Each file of a tar is listed, however many digits its time has.
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { listTar } from '../../../src/sources/archives/tar.ts';
import { createStage } from './tools.ts';
import { skipWithout } from '../../support/needs.ts';

beforeEach((context) => skipWithout(context, 'GNU tar'));

const TIMES = { long: '00.123456789', short: '00.12', whole: '00' };

test('lists files whose times are shorter than those before them', async () => {
  await using stage = await createStage();
  for (const [name, time] of Object.entries(TIMES))
    await stage.run({}, 'touch', `--date=2026-12-20 10:00:${time} UTC`, name);
  await stage.run({}, 'tar', '--create', '--format=posix', '--file=all.tar', ...Object.keys(TIMES));
  const listed = await listTar(createReadStream(join(stage.path, 'all.tar')));
  expect(listed.map(({ path, changedAt }) => [path, changedAt % 1000])).toEqual([
    ['/long', 123],
    ['/short', 120],
    ['/whole', 0],
  ]);
});
