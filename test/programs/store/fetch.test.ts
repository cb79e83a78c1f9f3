// Backups that a command of the user's fetches, and the file of `swarm-drill swarm backup`.
import { utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { pickItem } from '../../../src/sources/pick.ts';
import { openStore } from '../../../src/sources/open.ts';
import { describeError } from '../../../src/support/errors.ts';
import { createStage, readText, type Stage } from './tools.ts';

const now = new Date();
let stage: Stage;
beforeAll(async () => {
  stage = await createStage();
  await writeFile(join(stage.path, 'nas.env'), 'NAS_PASSWORD=Geheimnis\n');
});
afterAll(() => stage[Symbol.asyncDispose]());

test('runs the command in the directory of the drill, then reads what it fetched', async () => {
  const fetch = 'mkdir -p stage/dumps && printf %s "$NAS_PASSWORD" >stage/dumps/shop.dump';
  const store = await openStore({ fetch, env: 'nas.env', directory: 'stage' }, { base: stage.path });
  expect(await readText(await pickItem(store, '/dumps/*', { now }))).toBe('Geheimnis');
});

test('gives the reason of the command, and not the command', async () => {
  const fetch = 'echo "rsync: connection refused" >&2; exit 10 # me:Geheimnis';
  const error: unknown = await openStore({ fetch, directory: 'stage' }, { base: stage.path }).catch(
    (thrown: unknown) => thrown,
  );
  expect(error).toMatchObject({
    blame: 'usage',
    message: 'the `fetch` command failed: rsync: connection refused',
  });
  expect(describeError(error)).not.toContain('Geheimnis');
});

test('does not repeat a password that the command printed', async () => {
  const fetch = 'echo "login as $NAS_PASSWORD failed" >&2; exit 1';
  await expect(
    openStore({ fetch, env: 'nas.env', directory: 'stage' }, { base: stage.path }),
  ).rejects.toMatchObject({ message: 'the `fetch` command failed: login as … failed' });
});

test('finds the newest backup of the swarm state', async () => {
  await stage.run({}, 'mkdir', 'swarm');
  for (const [day, text] of ['older', 'newest'].entries()) {
    const file = join(stage.path, `swarm/swarm-${9 - day}.backup`);
    await writeFile(file, text);
    await utimes(file, now, new Date(Number(now) - (2 - day) * 60_000));
  }
  const store = await openStore({ directory: 'swarm' }, { base: stage.path });
  const item = await pickItem(store, '/swarm-*.backup', { now });
  expect(item).toMatchObject({
    path: '/swarm-8.backup',
    bytes: 6,
    changedAt: new Date(Number(now) - 60_000),
  });
  await expect(pickItem(store, '/swarm-8.bakcup', { now })).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(/has the similar path \/swarm-8\.backup$/) as string,
  });
});
