// `swarm-drill restore` as users get it: from the packed package, with only its own dependencies.
import { expect, test } from 'vitest';
import { InstalledPackage } from '../../support/installed-package.ts';
import { needs } from '../../support/needs.ts';
import { Hoster } from '../support/machines.ts';
import { requireShop, startOver, writeShop } from '../support/shop.ts';

test('restores from an installed package, and sets data aside', needs('root', 'restic'), async () => {
  await using installed = await InstalledPackage.create();
  await using hoster = await Hoster.open();
  const [machine] = await Promise.all([hoster.rent('new', 10), writeShop(hoster)]);
  await hoster.link(installed.home, 'installed');
  await machine.root.ok('docker load --input /mnt/tools.tar');
  await startOver(machine);
  const restore = 'cd /srv/shop; /mnt/node /mnt/installed/node_modules/.bin/swarm-drill restore shop --yes';

  expect(await machine.root.ok(restore)).toContain('Restored');
  await requireShop(machine);

  await machine.root.ok('docker ps -q | xargs docker kill');
  expect(await machine.root.ok(`${restore} --set-aside`)).toContain('This data was set aside');
  await requireShop(machine);
});
