// A drill of a project on the machine that runs it: the engine there is only read.
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { embeddedObstacle } from '../../src/lab/embedded.ts';
import { connect } from '../../src/lab/engine/connect.ts';
import { imageReference } from '../../src/lab/image/images.ts';
import { openLab } from '../../src/lab/open.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { DrillRun } from '../support/drill-run.ts';
import { outcome, writeProject } from './support/projects.ts';
import { BUILT_IN_PRODUCTION } from './support/single-service.ts';
import { needs } from '../support/needs.ts';

test(
  'takes the embedded lab, and the image that production has built',
  needs({ 'the embedded lab': embeddedObstacle() === undefined }, 'docker'),
  async () => {
    await using shop = await Shop.open();
    await using production = await openLab({ engine: 'embedded', images: [] });
    const env = { DOCKER_CONFIG: join(shop.path, 'docker'), DOCKER_HOST: '' };
    const docker = (...args: string[]) => execa('docker', args, { env });
    await docker('context', 'create', 'production', '--docker', `host=${production.host}`);
    await docker('context', 'use', 'production');
    await docker('tag', imageReference(production, 'tools'), 'wiki-web');
    await docker(
      'run',
      '--detach',
      '--name',
      'wiki-web-1',
      '--volume',
      'wiki_media:/media',
      'wiki-web',
      'sleep',
      'infinity',
    );
    const { containers, volumes, networks, images } = connect(production.host);
    const look = async () => [
      (await containers.list({ all: true })).map(({ Id, State }) => `${Id} ${State}`),
      ...[
        (await volumes.list()).map(({ Name }) => Name).sort(),
        (await networks.list()).map(({ Name }) => Name).sort(),
      ],
      (await images.list()).map(({ Id }) => Id).sort(),
    ];
    const before = await look();

    const drill = await writeProject(shop, 'wiki', BUILT_IN_PRODUCTION);
    await using run = await DrillRun.start(env, drill);
    const { exitCode, stderr } = await run.program;
    expect(exitCode, stderr).toBe(0);
    const report = await run.report('wiki');
    expect(outcome(report)).toMatch(/^recovered/);
    expect(JSON.stringify(report.environment)).toContain('the engine of this machine');
    expect(await look()).toEqual(before);
  },
);
