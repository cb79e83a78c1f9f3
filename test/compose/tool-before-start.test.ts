// A command that writes the files of a stopped server from its input: if the server does not start on them, the backup is to blame.
import { expect, test } from 'vitest';
import { runDrills } from '../own-backup/support/drills.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { outcome, writeProject } from './support/projects.ts';
import { withIncompleteBaseBackup } from './support/single-service.ts';

test('does not recover if the server refuses the files that a command has unpacked', async () => {
  await using shop = await Shop.open();
  const cut = await writeProject(shop, 'cut', await withIncompleteBaseBackup(shop));
  expect(outcome((await runDrills({ cut })).cut)).toMatch(/^not-recovered: .*configuration file/);
});
