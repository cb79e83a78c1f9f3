// The backup of a real MediaWiki 1.39 on MariaDB 10.11, rehearsed with MediaWiki 1.43 on MariaDB 11.8.
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { openProject, outcome } from '../../dumps/support/project.ts';
import { makeBackups } from '../../stores/support/production.ts';
import { writeImageArchive } from '../../support/image-archive.ts';
import { blocksOf, expectPrinted } from '../../support/manual/walk.ts';
import { MARIADB_IMAGE, MEDIAWIKI_IMAGE } from '../mediawiki/image.ts';

const project = await openProject();

const { base } = MEDIAWIKI_IMAGE;
const PRODUCTION = {
  ...base,
  role: 'mediawiki-old',
  debian: {
    ...base.debian,
    suite: 'bookworm',
    packages: [...base.debian.packages, 'mariadb-server-core', 'mariadb-server', 'iproute2', 'hostname'],
  },
};

const compose = (command: string): string => `services:
  wiki:
    image: mediawiki:1.39
    command: sh -c '${command}'
    restart: always
    ports: ['8080:80']
    volumes:
      - images:/var/www/html/images
      - ./LocalSettings.php:/var/www/html/LocalSettings.php:ro
  db:
    image: mariadb:10.11
    environment: { MARIADB_DATABASE: wiki, MARIADB_USER: wiki, MARIADB_PASSWORD: db-secret, MARIADB_RANDOM_ROOT_PASSWORD: 'yes' }
    volumes: ['db:/var/lib/mysql']
volumes: { images: {}, db: {} }
`;

const drill = (name: string): string => `compose: { wiki: ../${name}.yml }
images: ../images.tar
from: { directory: ../backup }
restore:
  db: { mariadb: /wiki.sql }
  images: { files: /images.tar.gz }
copies: { ../${name}.yml: in git, ../LocalSettings.php: { backup: /LocalSettings.php } }
expect:
  - { http: ':8080/index.php?title=Day_3', contains: Notes of day 3 }
`;

const COMMANDS = {
  handbook: 'php maintenance/update.php --quick --quiet && exec apache2-foreground',
  plain: 'exec apache2-foreground',
};

beforeAll(async () => {
  const backup = await makeBackups(PRODUCTION, 'mediawiki-old');
  await cp(backup, join(project.path, 'backup'), { recursive: true });
  await cp(join(backup, 'LocalSettings.php'), join(project.path, 'LocalSettings.php'));
  await writeImageArchive([MEDIAWIKI_IMAGE, MARIADB_IMAGE], join(project.path, 'images.tar'));
  for (const [name, command] of Object.entries(COMMANDS)) {
    await project.write(`${name}.yml`, compose(command));
    await project.write(`drills/${name}.drill.yml`, drill(name));
  }
});

async function rehearse(name: keyof typeof COMMANDS) {
  const images = ['--image', 'wiki=mediawiki:1.43', '--image', 'db=mariadb:11.8'];
  const { output } = await project.swarmDrill('run', name, ...images);
  return {
    output,
    report: await project.report(name, 'reports/rehearsals').catch(() => expect.fail(output)),
  };
}

test('is green if the container runs update.php, and shows what that has changed', async () => {
  const { report, output } = await rehearse('handbook');
  expect(outcome(report), output).toMatch(/^recovered/);
  const shown = blocksOf('docs/guides/3-last-nights-backup.md').find(({ text }) =>
    text.includes('migration:'),
  );
  expectPrinted(output, shown?.text ?? expect.fail('the guide shows no rehearsal'));
  const [database] = report.stored?.upgrade?.migration?.databases ?? [];
  expect(database?.tables).toEqual(
    expect.arrayContaining([
      { name: 'page', before: 11, after: 11 },
      { name: 'ipblocks', before: 0, after: null },
      { name: 'block', before: null, after: 0 },
    ]),
  );
});

test('is red if nothing migrates the database, and names the lines of the images', async () => {
  const { report, output } = await rehearse('plain');
  expect(outcome(report)).toMatch(/^not-recovered: .*status 500/);
  expect(output).toContain('wiki (plain.yml, line 3)');
});
