// A command that writes the files of a stopped server from its input: if the server does not start on them, the backup is to blame.
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { runDrills } from '../own-backup/support/drills.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { outcome, postgres, writeProject } from './support/projects.ts';

test('does not recover if the server refuses the files that a command has unpacked', async () => {
  await using shop = await Shop.open();
  await shop.write('copy/PG_VERSION', '17\n');
  const { stdout: tar } = await execa('tar', ['-c', '-C', 'copy', 'PG_VERSION'], {
    cwd: shop.path,
    encoding: 'buffer',
  });
  const cut = await writeProject(shop, 'cut', {
    files: { 'compose.yml': { services: { db: postgres }, volumes: { db: {} } } },
    backup: { 'base.tar': Buffer.from(tar) },
    drill: {
      restore: { db: { load: '/base.tar', with: 'tar -x -C /var/lib/postgresql/data', stopped: true } },
      expect: [{ sql: 'select count(*) from orders', equals: 500 }],
    },
  });
  expect(outcome((await runDrills({ cut })).cut)).toMatch(/^not-recovered: .*configuration file/);
});
