// swarm-drill as most people have it: Docker from Debian's packages, a user without root in the group `docker`, and a registry that knows
// limits, stalls and private images. One machine for all tests, in the order in which a new user meets them.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { nodeRecipe } from '../../src/lab/image/engine-versions.ts';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import { pullThrough } from '../../src/lab/image/pull.ts';
import { postgresImage } from '../../src/lab/image/recipes.ts';
import { RUN_LABEL } from '../../src/lab/labels.ts';
import { findImages } from '../../src/lab/named/find.ts';
import { engineSource } from '../../src/lab/named/sources.ts';
import { findLabelled } from '../../src/lab/sweep.ts';
import { seconds } from '../../src/support/clock.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';
import { DockerHost, USER } from '../support/docker/docker-host.ts';
import { needs } from '../support/needs.ts';

/** The only image of the user's application, which needs a login. */
const PRIVATE = 'registry.example/shop/db:1';
const LOGIN = 'ann:secret';
const RUN = ['run', 'single-manager', '--no-check'];

/** Makes a repository of each tool in the directory $0. */
const BACK_UP = `mkdir -p "$0/uploads"; cd "$0"
echo end | dd of=uploads/disk.img bs=1M seek=16 status=none; setfattr -n user.note -v kept uploads/disk.img
export RESTIC_PASSWORD=made-up BORG_PASSPHRASE=made-up BORG_BASE_DIR=$PWD/borg-home
restic --no-cache -r restic init; restic --no-cache -r restic backup uploads
borg init -e repokey borg; borg create borg::one uploads
rm -r uploads; chown -R ${USER} .`;

describe.for(['docker', 'containerd'] as const)(
  'an ordinary user, with the image store of %s',
  needs('root', 'slirp4netns', { '/dev/net/tun': existsSync('/dev/net/tun') }),
  (store) => {
    const undo = new AsyncDisposableStack();
    let host: DockerHost;
    let before: Awaited<ReturnType<DockerHost['contents']>>;

    beforeAll(async () => {
      host = undo.use(await DockerHost.start(store));
      await host.registry.add('library/docker:28.5.2-dind', nodeRecipe);
      await host.registry.add('library/debian:trixie-slim', toolsRecipe);
      await host.registry.add('library/postgres:17.6-trixie', postgresImage);
      await host.registry.add('shop/db:1', postgresImage);
      const { engine } = host;
      expect(await engine.info()).toMatchObject({ Driver: store === 'docker' ? 'overlay2' : 'overlayfs' });
      await engine.images.pull('debian:trixie-slim');
      await engine.networks.create({ Name: 'shop' });
      const container = await engine.containers.create({
        name: 'shop',
        Image: 'debian:trixie-slim',
        Cmd: ['sleep', 'infinity'],
        HostConfig: { Binds: ['shop_data:/data'], NetworkMode: 'shop', RestartPolicy: { Name: 'always' } },
      });
      await engine.containers.start(container);
      host.env['SWARM_DRILL_ALLOW_ENGINE'] = (await engine.info()).ID;
      before = await host.contents();
    }, 120_000);
    afterAll(() => undo.disposeAsync(), 60_000);

    const leftovers = async (): Promise<string[]> =>
      Object.values(await findLabelled(host.engine, RUN_LABEL)).flat();

    test('reads how to join the group docker', async () => {
      for (const args of [['doctor'], RUN, ['clean']]) {
        const { exitCode, stdout, stderr } = await host.swarmDrill(args, { groups: 'none' });
        expect(exitCode).toBe(2);
        expect(`${stdout}${stderr}`).toContain('sudo usermod -aG docker');
      }
    });

    test('reads that a login raises the limit of the registry, before anything is pulled', async () => {
      await host.registry.behave({ limit: 0 });
      for (const args of [['doctor'], RUN]) {
        const { exitCode, stdout, stderr } = await host.swarmDrill(args);
        expect(exitCode).toBe(2);
        expect(`${stdout}${stderr}`).toMatch(/pull rate limit[^]*what to do: Log in with `docker login`/);
      }
      expect(await host.contents()).toEqual(before);
    });

    test('asks no registry with --offline', async () => {
      await host.registry.behave({});
      const asked = host.registry.served.length;
      const { exitCode, stdout, stderr } = await host.swarmDrill([...RUN, '--offline']);
      expect(exitCode).toBe(2);
      expect(`${stdout}${stderr}`).toContain('--offline disables registry access');
      expect(host.registry.served).toHaveLength(asked);
    });

    test('gets an end to a pull that stalls', async () => {
      await host.registry.behave({ stallsAfter: 5e6 });
      await expect(
        pullThrough(host.engine, 'postgres:17.6-trixie', { quiet: seconds(3) }),
      ).rejects.toMatchObject({
        code: 'stalled',
        message: expect.stringMatching(/\d of 2\d\d MB/) as string,
      });
    });

    test('is told that an image is for another processor', async () => {
      await host.registry.behave({});
      await host.registry.addForeign('shop/foreign:1');
      const source = engineSource(host.engine, await host.engine.info());
      const { missing } = await findImages([{ name: 'registry.example/shop/foreign:1' }], source);
      expect(missing).toMatchObject([
        {
          blame: 'lab',
          reason:
            "the image is for linux/s390x, and the engine's machine can't run images for that architecture",
        },
      ]);
    });

    // containerd-store.test.ts has the drills and the clean-up on that store.
    if (store === 'containerd') return;

    test('recovers a built-in drill and a backup of their own, after the login to their registry', async () => {
      await host.registry.behave({ login: LOGIN, private: ['shop/db'] });
      await using drill = await host.writeFiles({
        'deploy/shop.yml': stringify({
          services: {
            db: {
              image: PRIVATE,
              environment: { POSTGRES_USER: 'shop', POSTGRES_DB: 'shop', POSTGRES_PASSWORD: 'a' },
              volumes: ['db:/var/lib/postgresql/data'],
            },
          },
          volumes: { db: {} },
        }),
        'backup/shop-1.sql': dumpOfShop(),
        'drills/shop.drill.yml': stringify({
          stack: { shop: '../deploy/shop.yml' },
          from: { directory: '../backup' },
          restore: { db: { postgres: '/shop-*.sql' } },
          expect: [{ sql: 'select count(*) from orders', 'at-least': 100 }],
        }),
      });
      const own = join(drill.path, 'drills/shop.drill.yml');
      const refused = await host.swarmDrill(['validate', own]);
      expect(refused.stdout).toContain('docker login registry.example');
      expect(refused.exitCode).toBe(1);

      await host.logIn('registry.example', LOGIN);
      expect(await host.swarmDrill(['validate', own])).toMatchObject({ exitCode: 0 });
      expect((await host.swarmDrill(['doctor'])).stdout).toContain(
        'Lab nodes use the image tag docker:28.5.2-dind',
      );
      // Nothing that Alpine lacks is needed on the user's side.
      const programs = await host.busyBox();
      const { exitCode, stdout, stderr } = await host.swarmDrill([...RUN, own, '--jobs', '2'], { programs });
      expect(exitCode, `${stdout}${stderr}`).toBe(0);
      expect(stdout).toMatch(/^recovered: single-manager: /m);
      expect(stdout).toMatch(/^recovered: shop: /m);
      for (const image of ['docker:28.5.2-dind', PRIVATE])
        expect(stdout).toMatch(new RegExp(`^lab: pulling ${image}: done, \\d+ MB in `, 'm'));
      expect(await leftovers()).toEqual([]);
    });

    // A tar would lose the attribute and the hole.
    test(
      'has restic and borg write into a volume and a bind mount of the lab',
      needs('restic', 'borg', 'attributes'),
      async () => {
        const store = join(host.home, 'store');
        await execa('sh', ['-ec', BACK_UP, store]);
        // The engine of this test has its own root directory.
        const { stdout: tar } = await execa('tar', ['-cP', store], {
          encoding: 'buffer',
          stripFinalNewline: false,
        });
        await host.succeed('tar -xP', { user: 0, input: Readable.from([tar]) });
        const mounts = { borg: '/srv/shop/uploads', restic: 'uploads' };
        const web = {
          image: 'debian:trixie-slim',
          command: ['sleep', 'infinity'],
          init: true,
          volumes: Object.entries(mounts).map(([tool, source]) => `${source}:/${tool}`),
        };
        await using drill = await host.writeFiles({
          'deploy/shop.yml': stringify({ services: { web }, volumes: { uploads: {} } }),
          'drills/backup.env': 'RESTIC_PASSWORD=made-up\nBORG_PASSPHRASE=made-up\n',
          'drills/shop.drill.yml': stringify({
            stack: { shop: '../deploy/shop.yml' },
            restore: Object.fromEntries(
              Object.entries(mounts).map(([tool, source]) => [
                source,
                { files: '/uploads', from: { [tool]: join(store, tool), env: 'backup.env' } },
              ]),
            ),
            expect: Object.keys(mounts).map((tool) => ({
              in: 'web',
              command: `cd /${tool}; echo $(getfattr --only-values -n user.note disk.img) $(($(du -m disk.img | cut -f1) < 8))`,
              contains: 'kept 1',
            })),
          }),
        });
        const { exitCode, stdout, stderr } = await host.swarmDrill([
          'run',
          join(drill.path, 'drills/shop.drill.yml'),
        ]);
        expect(exitCode, `${stdout}${stderr}`).toBe(0);
        expect(await leftovers()).toEqual([]);
      },
    );

    test('finds nothing of a run whose engine was restarted', async () => {
      const run = host.start([...RUN, '--verbose']);
      await host.printed(run, 'single-manager: provision');
      await host.restart();
      const { exitCode, stdout } = await run;
      expect(exitCode, stdout).toBe(2);
      expect(await leftovers()).toEqual([]);
    });

    test('has what they had, after a run that was killed, a restart and a clean', async () => {
      const run = host.start([...RUN, '--verbose']);
      await host.printed(run, 'single-manager: provision');
      await expect.poll(leftovers, { timeout: 120_000 }).not.toEqual([]);
      run.kill('SIGKILL');
      await run;
      await host.restart();
      expect(await leftovers()).not.toEqual([]);
      expect(await host.swarmDrill(['clean', '--all'])).toMatchObject({ exitCode: 0 });
      expect(await host.contents()).toEqual(before);
    });
  },
);
