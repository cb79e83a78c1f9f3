// `swarm-drill restore` on an engine without any image, by an ordinary user with a registry.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { debianImage } from '../../src/lab/image/debian.ts';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import { composeImage, postgresImage } from '../../src/lab/image/recipes.ts';
import { postgres } from '../compose/support/projects.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';
import { DockerHost } from '../support/docker/docker-host.ts';
import { needs } from '../support/needs.ts';

const PLUGINS = './usr/libexec/docker/cli-plugins';

test(
  'pulls and builds the images, which stay; those of its tools go',
  needs('root', 'slirp4netns', { '/dev/net/tun': existsSync('/dev/net/tun') }),
  async () => {
    await using host = await DockerHost.start();
    await host.registry.add('library/debian:trixie-slim', toolsRecipe);
    await host.registry.add('library/postgres:17', postgresImage);
    await execa('tar', [
      '--extract',
      `--file=${await debianImage(composeImage)}`,
      `--directory=${host.home}`,
      PLUGINS,
    ]);
    await using project = await host.writeFiles({
      'shop/compose.yml': stringify({
        services: { db: postgres, web: { build: '.', init: true } },
        volumes: { db: {} },
      }),
      'shop/Dockerfile': 'FROM postgres:17\nENTRYPOINT ["sleep", "infinity"]\n',
      'backup/shop.sql': dumpOfShop(),
      'drills/shop.drill.yml': stringify({
        compose: '../shop',
        from: { directory: '../backup' },
        restore: { db: { postgres: '/shop.sql' } },
        expect: [{ sql: 'select count(*) from orders', equals: 500 }],
      }),
    });
    const restore = async (option: string) => {
      const programs = `${join(host.home, PLUGINS)}:/usr/bin:/bin`;
      const { exitCode, stdout, stderr } = await host.swarmDrill(
        ['restore', join(project.path, 'drills/shop.drill.yml'), option],
        { programs },
      );
      expect(exitCode, `${stdout}${stderr}`).toBe(0);
      const { images, volumes } = host.engine;
      return [
        ...(await images.list()).map(({ RepoTags }) => String(RepoTags)),
        ...(await volumes.list()).map(({ Name }) => Name),
      ].sort();
    };
    // The image that the plan has needed stays for the restore, with the volume that marks it as ours.
    expect(await restore('--dry-run')).toEqual([
      'debian:trixie-slim',
      expect.stringMatching(/^swarm-drill-used-/),
    ]);
    expect(await restore('--yes')).toEqual(['postgres:17', 'shop-web:latest', 'shop_db']);
  },
);
