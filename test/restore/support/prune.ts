// What a restore or its rollback has set aside survives `docker system prune --all`, on a machine without a registry.
import { expect } from 'vitest';
import { commandsAfter, type NewMachine } from './machines.ts';
import { drillWith, FILES, layOut, webWith } from './small-project.ts';

const PRUNE = 'docker system prune --all --volumes --force; docker volume prune --all --force';
const FILES_OF_USER = '/media/mine /bills/mine /sessions/mine';

/** Deletes the images of the machine, so no test can use it afterwards. */
export async function expectRollbackAfterPrune(machine: NewMachine): Promise<void> {
  const ok = (script: string): Promise<string> => machine.root.ok(`cd /srv/shop; ${script}`);
  const readSaved = (said: string): Promise<string> =>
    ok(`tar -xOf ${said.match(/\S+shop-web-1\.tar/g)?.at(-1)} opt/notes`);
  await layOut(machine, {
    'compose.yml': {
      services: { web: { ...webWith('uploads:/media', './bills:/bills', '/sessions'), image: 'shop:1' } },
      volumes: { uploads: {} },
    },
    'drills/shop.drill.yml': drillWith({
      uploads: FILES,
      './bills': FILES,
      'web:/sessions': { empty: 'users sign in again' },
    }),
  });
  // The application's image has other layers and another name than any that the script knows.
  await ok(`docker export $(docker create --name base python:3.13-slim true) | docker import - shop:1
docker rm base; docker compose up --detach; docker exec shop-web-1 sh -c 'echo mine | tee ${FILES_OF_USER} /opt/notes'`);

  const said = await ok('swarm-drill restore shop --yes --set-aside');
  await ok(`${PRUNE}; docker exec shop-web-1 sh -c 'echo later >/opt/notes'`);
  expect(await ok("docker images --format '{{.Repository}}'")).toBe('shop');
  expect(await readSaved(said)).toBe('mine');

  const rolledBack = await machine.ann.ok(commandsAfter(said, 'old state back'));
  expect(await ok(`docker exec shop-web-1 cat ${FILES_OF_USER}`)).toBe('mine\nmine\nmine');
  expect(await ok("docker images --all --format '{{.Repository}}'")).toBe('shop');
  await ok(`${PRUNE}; du -sh /var/lib/docker/swarm-drill/shop/*`);
  expect(await readSaved(rolledBack)).toBe('later');
}
