// Which copies of a real data directory are those of a running server.
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { hasLiveCopy } from '../../../src/databases/postgres/live-copy.ts';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import { readEntry } from '../../../src/sources/read-entry.ts';
import { needs } from '../../support/needs.ts';
import { ArchivingServers } from './archiving-servers.ts';

const copy = (name: string, options = ''): string =>
  `mkdir -p copies/${name} && tar -cC production --exclude base ${options} . | tar -xC copies/${name}`;

test('tells live copies from a cold one and a base backup', needs('Postgres', 'root'), async () => {
  await using servers = await ArchivingServers.open();
  await servers.whileRunning('production', async () => {
    await servers.sh(`${copy('live')}; ${copy('nested/18/docker', '--exclude postmaster.pid')}`);
  });
  await servers.sh(
    `${copy('cold')}; mv base copies; cd copies; tar -czf cold.tar.gz -C cold .; tar -cf nested.tar nested`,
  );
  const store = await openStore({ directory: 'copies' }, { base: dirname(dirname(servers.archive)) });

  const live: string[] = [];
  for (const path of ['/live', '/nested', '/nested.tar', '/cold', '/cold.tar.gz', '/base']) {
    const item = await pickItem(store, path, { now: new Date() });
    const folder = (await item.asFolder?.()) ?? item;
    const paths = new Set(Array.from(folder.entries, (one) => one.path));
    if (await hasLiveCopy({ paths, read: (file) => readEntry(folder, file) })) live.push(path);
  }
  expect(live).toEqual(['/live', '/nested', '/nested.tar']);
});
