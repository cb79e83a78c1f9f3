// A lab on an engine with the containerd image store, which is the default since Docker 29. The tests share one engine, and run in order.
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { debianImage } from '../../src/lab/image/debian.ts';
import { nodeRecipe } from '../../src/lab/image/engine-versions.ts';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import { postgresImage, valkeyImage } from '../../src/lab/image/recipes.ts';
import { RUN_LABEL } from '../../src/lab/labels.ts';
import { parseImageName } from '../../src/lab/named/name.ts';
import { saveImage } from '../../src/lab/named/save.ts';
import { findLabelled } from '../../src/lab/sweep.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';
import { DockerHost } from '../support/docker/docker-host.ts';
import { manifestBytes } from '../support/manifest-bytes.ts';
import { needs } from '../support/needs.ts';

const ENGINE = ['--engine', 'unix:///run/docker.sock'];
/** The engine has its layer under another compression, so `docker save` leaves the layer out. */
const DB = 'registry.example/shop/db:1';
/** Only in an archive. A swarm shortens this name. */
const ARCHIVED = 'docker.io/shop/archived:1';
const HEALTHCHECK = { Test: ['CMD-SHELL', 'test -d "$PGDATA"'], Interval: 1e9 };

describe(
  'the containerd image store',
  needs('root', 'slirp4netns', { '/dev/net/tun': existsSync('/dev/net/tun') }),
  () => {
    const undo = new AsyncDisposableStack();
    let host: DockerHost;
    let before: Awaited<ReturnType<DockerHost['contents']>>;
    let drill: string;

    /** Returns the ID that production has for an image on this store. */
    async function readId(image: string, meanwhile = async (): Promise<void> => {}): Promise<string> {
      const { images } = host.engine;
      await images.pull(image);
      const { Id } = await images.inspect(image);
      await meanwhile();
      await images.remove(image);
      return Id;
    }

    async function writeShop(): Promise<string> {
      const archive = join(host.home, 'images.tar');
      const save = async (): Promise<void> =>
        pipeline(await host.engine.images.save(ARCHIVED), createWriteStream(archive));
      const [db, app] = [await readId(DB), await readId(ARCHIVED, save)];
      const idle = (image: string): object => ({ image, init: true, entrypoint: ['sleep', 'infinity'] });
      const services = {
        db: {
          image: DB,
          environment: { POSTGRES_USER: 'shop', POSTGRES_DB: 'shop', POSTGRES_PASSWORD: 'a' },
          volumes: ['db:/var/lib/postgresql/data'],
        },
        archived: idle(ARCHIVED),
        pinned: idle(`registry.example/shop/pinned:1@${app}`),
        outdated: idle(ARCHIVED),
      };
      const inProduction = Object.entries({ db, archived: app, pinned: app, outdated: db }).map(
        ([service, imageId]) =>
          ({
            record: 'service',
            project: 'shop',
            service,
            image: service,
            imageId,
            digests: [],
            isRunning: true,
          }) as const,
      );
      const files = await host.writeFiles({
        'deploy/shop.yml': stringify({ services, volumes: { db: {} } }),
        'backup/manifest.json.gz': await manifestBytes(new Date(), {}, inProduction),
        'backup/shop-1.sql': dumpOfShop(),
        'drills/shop.drill.yml': stringify({
          stack: { shop: '../deploy/shop.yml' },
          images: [archive],
          from: { directory: '../backup' },
          restore: { db: { postgres: '/shop-*.sql' } },
          expect: [{ sql: 'select count(*) from orders', 'at-least': 100 }],
        }),
      });
      return join(undo.use(files).path, 'drills/shop.drill.yml');
    }

    beforeAll(async () => {
      host = undo.use(await DockerHost.start('containerd'));
      const { registry, engine } = host;
      await registry.add('library/docker:28.5.2-dind', nodeRecipe);
      await registry.add('library/debian:trixie-slim', toolsRecipe);
      await registry.add('shop/db:1', postgresImage, { Healthcheck: HEALTHCHECK });
      for (const name of ['shop/archived:1', 'shop/pinned:1']) await registry.add(name, valkeyImage);
      // An import compresses the layers that the registry has uncompressed.
      for (const recipe of [toolsRecipe, postgresImage])
        await engine.images.import(`other/${recipe.role}:1`, createReadStream(await debianImage(recipe)));
      drill = await writeShop();
      before = await host.contents();
    }, 300_000);
    afterAll(() => undo.disposeAsync(), 60_000);

    test.for(['first', 'second'])('recovers a stack, in the %s run', async (run) => {
      const { exitCode, stdout, stderr } = await host.swarmDrill(['run', drill, ...ENGINE]);
      expect(exitCode, `${stdout}${stderr}`).toBe(0);
      expect(stdout).toMatch(/^recovered: shop: /m);
      const exported = [...stdout.matchAll(/can't save the image ([^\s:]+):\S+: .* Exporting/g)].map(
        ([, name]) => name,
      );
      expect(exported.sort()).toEqual(
        run === 'first' ? ['registry.example/shop/db', 'swarm-drill/tools-on-debian-trixie-slim'] : [],
      );
      expect(stdout.match(/\w+(?= ran a different image)/g)).toEqual(['outdated']);
      expect(Object.values(await findLabelled(host.engine, RUN_LABEL)).flat()).toEqual([]);
    });

    test('keeps the settings of an image that it exports', async () => {
      const { images } = host.engine;
      const copy = 'shop/copy:1';
      await images.load(await saveImage(host.engine, DB, { name: parseImageName(copy) }));
      const [original, exported] = [await images.inspect(DB), await images.inspect(copy)];
      await images.remove(copy);
      expect(exported.RootFS).not.toEqual(original.RootFS);
      expect(exported.Config).toEqual(original.Config);
      expect(exported.Config).toMatchObject({ Healthcheck: HEALTHCHECK, StopSignal: 'SIGINT' });
    });

    test('names the cause and a way out, if it may only read the engine', async () => {
      await expect(buffer(await saveImage(host.engine, DB, { isReadOnly: true }))).rejects.toMatchObject({
        blame: 'lab',
        message: expect.stringMatching(/shop\/db:1: .* is missing\. The containerd image store/) as string,
        hint: expect.stringContaining('skopeo copy') as string,
      });
    });

    test('has what it had before, after `clean --all`', async () => {
      expect(await host.swarmDrill(['clean', '--all', ...ENGINE])).toMatchObject({ exitCode: 0 });
      expect(await host.contents()).toEqual(before);
    });
  },
);
