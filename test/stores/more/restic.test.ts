// A newer restic than Debian's has other words for a pack that was cut off.
import { globSync } from 'node:fs';
import { stat, truncate } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { randomBytes } from 'node:crypto';
import { expect, test, vi } from 'vitest';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import { Shop } from '../../own-backup/support/shop.ts';
import { folderOf } from '../../support/conda-forge.ts';

test('a pack that restic 0.18 finds too short is a finding', async (context) => {
  vi.stubEnv('PATH', `${await folderOf(context, 'restic', '0.18')}${delimiter}${process.env['PATH']}`);
  await using shop = await Shop.open();
  await shop.write('srv/photo.jpg', randomBytes(3_000_000));
  await shop.backUp();
  for (const pack of globSync('backup/data/*/*', { cwd: shop.path }))
    if ((await stat(join(shop.path, pack))).size > 1_000_000)
      await truncate(join(shop.path, pack), 1_000_000);

  const store = await openStore({ restic: 'backup', env: 'ops/backup.env' }, { base: shop.path });
  const reading = pickItem(store, join(shop.data, 'photo.jpg'), { now: new Date() }).then(async (item) =>
    text(await item.open()),
  );
  await expect(reading).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringContaining('too short') as string,
  });
});
