// What `init` writes, on a real engine: the drill of an awkward runbook, and the lines of `--counts`.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { initDrill } from '../../src/operations/init/init.ts';
import { outcome, PYTHON, writeFiles } from '../compose/support/projects.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { commandLine } from '../../src/support/program/shell.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

test('recovers with a built image, a port on an address, an env file and the data in mounted folders, and `down` at the end', async () => {
  const web = {
    build: '.',
    command: 'python3 -m http.server 80 --directory /data',
    init: true,
    ports: ['192.0.2.9:8080:80', '127.0.0.9:8081:80'],
    env_file: './settings/.env',
    volumes: ['/srv/docs/data:/data', './settings:/settings'],
  };
  await writeFiles(shop, 'docs', {
    'compose.yml': { services: { web } },
    Dockerfile: `FROM ${PYTHON}\n`,
    'backup/pages/one.txt': 'an old copy in the checkout',
    'backup/pages/day-2025-01-01.txt': 'another old copy',
    'settings/.env': 'GREETING=hello\n',
    'back.sh':
      'find . | grep day-2025 && exit 1\nmkdir -p /srv/docs/data\ndocker compose up -d\ncp backup/pages/* /srv/docs/data\ndocker compose down\n',
  });
  await writeFiles(shop, 'store', {
    'pages/one.txt': 'first page',
    [`pages/day-${new Date().toISOString().slice(0, 10)}.txt`]: 'today',
  });
  const answers = ['one.txt', 'first page'];
  const project = join(shop.path, 'docs');
  const { file } = await initDrill([], {
    project,
    runbook: join(project, 'back.sh'),
    from: join(shop.path, 'store'),
    ask: async () => answers.shift(),
  });
  await writeFile(file, (await readFile(file, 'utf8')).replace('rto: 4h', "  - { tcp: ':8081' }\nrto: 5m"));
  expect(outcome((await runDrills({ docs: file })).docs)).toMatch(/^recovered/);
});

test.for(['project', 'stack'] as const)(
  'the lines of --counts count each server and folder of a %s',
  async (kind) => {
    const odd = './Tom\'s `id` "files"';
    const project = join(shop.path, kind);
    const services = {
      db: { image: 'postgres:17', environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 'tulip' } },
      'blog-db': {
        image: 'mariadb:11',
        environment: { MARIADB_ROOT_PASSWORD: 'a b', MARIADB_DATABASE: 'blog' },
      },
      web: { image: PYTHON, command: 'sleep 999', init: true, volumes: [`${odd}:/odd`, 'uploads:/uploads'] },
    };
    await writeFiles(shop, kind, { 'compose.yml': { services, volumes: { uploads: {} } } });
    const { counts } = await initDrill([join(project, 'compose.yml')], {
      project,
      name: kind,
      compose: kind === 'project',
      stack: kind === 'stack',
      counts: true,
    });
    const start =
      kind === 'project' ? 'docker compose up -d' : 'docker stack deploy --detach=false -c compose.yml stack';
    const inside = (service: string): string =>
      `docker exec -i "$(docker ps -q -f 'name=${kind}[-_]${service}')"`;
    // A runbook is the job here: it runs as root beside an engine, and the drill fails with a line that does.
    const job = [
      'set -e',
      `${inside('db')} psql -qU shop </srv/shop.sql`,
      `echo 'CREATE TABLE uploads AS SELECT 1 AS id; CREATE TABLE \`ä\`\`; DROP TABLE uploads; -- x\` (id INT);' | ${inside('blog-db')} mariadb --default-character-set=utf8mb4 '-pa b' blog`,
      `${inside('web')} sh -c 'mkdir /uploads/2026; touch /odd/1 /uploads/2026/1'`,
      'dump=/tmp/shop dump_blog_db=/tmp/blog',
      ...counts,
      'cat /tmp/shop.counts /tmp/blog.counts | tee /tmp/all',
      "grep -q '^[1-9][0-9]* public.orders$' /tmp/all || exit 1",
      ...[`1 ${odd}/`, '1 uploads/2026', '0 uploads/', '1\tuploads', '0\tä`; DROP TABLE uploads; -- x'].map(
        (line) => `grep -qxF ${commandLine([line])} /tmp/all || exit 1`,
      ),
    ];
    await writeFiles(shop, 'dumps', { 'shop.sql': dumpOfShop() });
    await writeFiles(shop, kind, {
      'job.sh': job.join('\n'),
      [`drills/${kind}.drill.yml`]: {
        from: { directory: '../../dumps' },
        restore: { '/srv/shop.sql': { files: '/shop.sql' } },
        runbook: {
          run: '../job.sh',
          place: { [`/opt/${kind}`]: '..' },
          'starts-empty': `cd /opt/${kind}; mkdir ${commandLine([odd])}; ${start}`,
        },
        expect: [{ sql: 'select count(*) from orders', in: 'db', 'at-least': 1 }],
      },
    });
    const reports = await runDrills({ [kind]: join(project, `drills/${kind}.drill.yml`) });
    expect(Object.values(reports).map(outcome).join()).toMatch(/^recovered/);
  },
);
