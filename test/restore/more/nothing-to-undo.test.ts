// A restore with default options leaves nothing that its owner must undo: no test secret, no running backup job, no project restored twice.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { needs } from '../../support/needs.ts';
import { commandsAfter, Hoster, INVENTORY, type NewMachine } from '../support/machines.ts';
import { drillWith, FILES, layOut, rentWithImages, VOLUMES, webWith } from '../support/small-project.ts';

const SAVER = 'acme/restic:1';
const deploy = { endpoint_mode: 'dnsrr', restart_policy: { delay: '0s' } };

describe('a restore', needs('root'), () => {
  let hoster: Hoster;
  let machine: NewMachine;
  const ok = (script: string) => machine.root.ok(`cd /srv/shop; ${script}`);
  const restore = (words: string) => machine.root.sh(`cd /srv/shop; swarm-drill restore --yes ${words}`);
  const restored = (words: string) => ok(`swarm-drill restore --yes ${words}`);
  const running = () => ok("docker ps --format '{{.Names}}' | cut -d. -f1 | sort | xargs");

  beforeAll(async () => {
    hoster = await Hoster.open();
    [machine] = await Promise.all([
      rentWithImages(hoster),
      hoster.addImages('saver.tar', [{ names: [SAVER], base: toolsRecipe }]),
    ]);
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('lets a sidecar wait that is not in leave-out, with its image, and starts a service that shares its env file', async () => {
    const shared = { environment: { RESTIC_REPOSITORY: '/repository' } };
    await layOut(machine, {
      'compose.yml': {
        services: {
          web: { ...webWith('uploads:/media'), ...shared, depends_on: ['nightly'] },
          worker: { ...webWith(), ...shared },
          nightly: { ...webWith('uploads:/media:ro'), ...shared, image: SAVER },
          mailer: { ...webWith(), image: 'acme/mailer:1' },
        },
        volumes: { uploads: {} },
      },
      'drills/shop.drill.yml': drillWith(
        { uploads: FILES },
        {
          images: '/mnt/saver.tar',
          'leave-out': { mailer: 'it sends mail' },
          expect: [{ http: 'web:8080/1.txt' }, { http: 'nightly:8080/1.txt' }],
        },
      ),
    });
    const said = await restored('shop');
    expect(said).toContain('will wait for you: nightly (its image is restic)');
    expect(said).toContain('not checked, because the service nightly waits');
    expect(said).toContain('Pull, build or load the image acme/mailer:1 on new');
    expect(await running()).toBe('shop-web-1 shop-worker-1');
    await ok(commandsAfter(said, 'Start the services that wait').replace(/.*mailer.*/, ''));
    expect(await running()).toBe('shop-nightly-1 shop-web-1 shop-worker-1');

    // It stays stopped, so a prune would delete it.
    await ok("docker exec shop-nightly-1 sh -c 'echo precious >/opt/notes'");
    const again = await restored('shop --only uploads --set-aside');
    expect(await running()).toBe('shop-web-1 shop-worker-1');
    expect(await ok(`tar -xOf ${/\S+nightly-1\.tar/.exec(again)?.[0]} opt/notes`)).toBe('precious');
  });

  describe('of several projects', () => {
    const layOutProjects = (...names: string[]) =>
      layOut(
        machine,
        Object.fromEntries(
          names.flatMap((name) => [
            [`${name}/compose.yml`, { services: { web: webWith('data:/media') }, volumes: { data: {} } }],
            [
              `drills/${name}.drill.yml`,
              drillWith({ data: { files: `/${name}.tar` } }, { compose: `../${name}` }),
            ],
          ]),
        ),
      ).then(() =>
        ok(`for name in ${names.join(' ')}; do tar -cf /srv/backup/$name.tar -C /srv/backup/files .; done`),
      );

    test('skips the finished ones after a kill, and plans all of them the next time', async () => {
      await layOutProjects('a', 'b');
      await ok(`swarm-drill restore --all --yes --set-aside >/tmp/said 2>&1 &
until grep -qs ^Restored: /tmp/said; do kill -0 $!; sleep 0.02; done; kill -KILL $!; echo since >${VOLUMES}/a_data/_data/new`);
      const said = await restored('b a --set-aside');
      expect(said).toMatch(/^skipped a: restored/m);
      expect(said.match(/^Restored: /gm)).toHaveLength(1);
      expect(await ok('docker exec a-web-1 cat /media/new')).toBe('since');

      const { exitCode, said: again } = await restore('--all');
      expect(exitCode, again).toBe(64);
      expect(again.match(/(?<=Restore plan for )\w+/g)).toEqual(['a', 'b']);
    });

    test('goes on after a failure, skips one that was restored alone but not one that was removed, and exits with the worst code', async () => {
      await layOutProjects('a', 'b', 'c');
      await ok('truncate --size 2050 /srv/backup/b.tar');
      const failed = await restore('--all');
      expect(failed.exitCode, failed.said).toBe(1);
      expect(failed.said).toContain('restore b --at');
      await ok('cp /srv/backup/a.tar /srv/backup/b.tar; cd a; docker compose down --volumes');
      await restored('b');
      await ok("touch -d '60 days ago' /srv/backup/a.tar");
      const { exitCode, said } = await restore('--all');
      expect(said.match(/^Restored[^:]*/gm)).toEqual(['Restored, and not proven', 'Restored']);
      expect(exitCode).toBe(2);
      expect(said.match(/^skipped \w+/gm)).toEqual(['skipped b']);
      expect(await running()).toBe('a-web-1 b-web-1 c-web-1');
    });
  });

  test('of a stack creates no secret from a test value, uses one that exists, and holds a sidecar back', async () => {
    await layOut(machine, {
      'stack.yml': {
        services: {
          web: { ...webWith('uploads:/media'), secrets: ['key'], deploy },
          nightly: { ...webWith('uploads:/media:ro'), image: SAVER, deploy },
        },
        volumes: { uploads: {} },
        secrets: { key: { external: true } },
      },
      'drills/shop.drill.yml': drillWith(
        { uploads: FILES },
        {
          compose: undefined,
          stack: { shop: '../stack.yml' },
          images: '/mnt/saver.tar',
          secrets: { key: { value: 'only-for-tests' } },
        },
      ),
    });
    await ok(`docker swarm init; docker image rm ${SAVER} || true`);
    // The engine creates this network a moment later.
    await ok('until docker network inspect docker_gwbridge; do sleep 0.2; done');
    const before = await ok(`${INVENTORY}; docker secret ls -q`);
    expect(await restore('shop')).toMatchObject({
      exitCode: 64,
      said: expect.stringMatching(/refused: secret "key": .*only a test value[^]*replace `value:`/),
    });
    expect(await ok(`${INVENTORY}; docker secret ls -q`)).toBe(before);

    await ok('printf of-production | docker secret create key -');
    const said = await restored('shop');
    expect(await ok('docker exec $(docker ps -qf name=shop_web) cat /run/secrets/key')).toBe('of-production');
    expect(await running()).toBe('shop_web');
    await ok(commandsAfter(said, 'Start the services that wait'));
    await expect.poll(running, { timeout: 60_000, interval: 1000 }).toBe('shop_nightly shop_web');
  });
});
