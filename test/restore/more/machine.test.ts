// A machine with two projects is gone, and all that is left is its restic repository and the password.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { POSTGRES_IMAGE } from '../../applications/gitea/image.ts';
import { PYTHON } from '../../compose/support/projects.ts';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import { writeImageArchive } from '../../support/image-archive.ts';
import { needs } from '../../support/needs.ts';
import { MAIN } from '../../support/program.ts';
import { backUpMachine, writeSmallProjects } from '../support/lost-machine.ts';
import { Hoster } from '../support/machines.ts';

/** The shop has a database. */
const PROJECTS = ['shop', 'photos'];

describe('two projects from the backup alone', needs('root', 'restic'), () => {
  let home: string;
  let images: string;
  const at = (path: string): string => join(home, path);
  const swarmDrill = async (...args: string[]) => {
    const ended = await execa(process.execPath, [MAIN, ...args], {
      cwd: at('empty'),
      reject: false,
      all: true,
    });
    if (process.env['SHOW']) process.stderr.write(`${ended.all}\n`);
    return ended;
  };

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'swarm-drill-machine-'));
    const all = [POSTGRES_IMAGE, { names: [PYTHON], base: toolsRecipe }];
    images = await cached(`test-images/machine@${keyOf(all)}`, (path) => writeImageArchive(all, path));
    await writeSmallProjects(home, PROJECTS);
    await backUpMachine(home);
  });
  afterAll(() => rm(home, { recursive: true }));

  test('get a drill each, with at most one question, and all recover', async () => {
    const { all: said } = await swarmDrill('init', '--from', '../restic', '--env', 'backup.env');
    expect(said).toContain('found 2 projects, and wrote 2 drills');
    for (const name of PROJECTS) {
      const file = at(`empty/drills/${name}.drill.yml`);
      const proposed = await readFile(file, 'utf8');
      expect(proposed.match(/# TODO/g)?.length ?? 0, proposed).toBeLessThanOrEqual(1);
      const answered = proposed.replace('TODO-page', `${name}.txt`).replace('TODO-text', `of ${name}`);
      // These machines reach no registry.
      await writeFile(file, `${answered}images: ${images}\n`);
    }
    await writeSmallProjects(home, ['newcomer']);
    await backUpMachine(home);
    const { exitCode, all } = await swarmDrill('run');
    expect(exitCode, all).toBe(0);
    expect(all).toContain('the backup has a project without a drill: /opt/stacks/newcomer/compose.yaml');
    const page = await readFile(at('empty/reports/latest/index.html'), 'utf8');
    for (const name of PROJECTS) expect(page.replaceAll('&#x2F;', '/')).toContain(`${name}/report.html`);
    expect(await readFile(at('empty/reports/latest/shop/journal.jsonl'), 'utf8')).not.toContain(
      'initialise the swarm',
    );
  });

  test('come back on an empty engine with their compose files, also for a user without root', async () => {
    await using hoster = await Hoster.open();
    await execa('cp', ['-a', at('empty'), at('restic'), hoster.shared]);
    await hoster.link(images, 'images.tar');
    const { root, ann } = await hoster.rent('new', 10);
    await root.ok(
      `cp -a /mnt/empty /mnt/restic /srv; sed -i 's#^images:.*#images: /mnt/images.tar#; s#${home}#/srv#g' /srv/empty/drills/*.yml; chown -R ann: /srv; docker load --input /mnt/tools.tar`,
    );
    const restore = 'cd /srv/empty; swarm-drill restore shop --yes';

    await root.ok('mkdir -p /opt/stacks/shop; echo other >/opt/stacks/shop/.env');
    expect(await ann.sh(restore)).toMatchObject({
      exitCode: 64,
      said: expect.stringContaining(
        '/opt/stacks/shop/.env: already exists, and differs from the file in the backup',
      ),
    });
    expect(await root.ok('cat /opt/stacks/shop/.env; rm -r /opt/stacks')).toBe('other');

    expect(await ann.ok(restore)).toContain('Restored: the data is back');
    expect(await ann.ok('cat /opt/stacks/shop/compose.yaml')).toBe(
      (await readFile(at('opt/stacks/shop/compose.yaml'), 'utf8')).trim(),
    );
    const answers = 'curl -sf --retry 60 --retry-all-errors --retry-delay 1';
    await ann.ok('cd /opt/stacks/shop; docker compose down; docker compose up --detach');
    expect(await ann.ok(`${answers} localhost:8080/shop.txt`)).toBe('a file of shop');
    expect(await ann.ok('docker exec shop-web-1 cat /run/secrets/key')).toBe('key of shop');
    // A container reads the secret by its numeric owner, and Compose reads the others as the user.
    expect(await ann.ok('docker exec shop-web-1 stat -c %u /run/secrets/key')).toBe('0');
    expect(await ann.ok('stat --format=%U /opt/stacks/shop/.env')).toBe('ann');
  });
});
