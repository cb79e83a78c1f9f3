// What `init --runbook` reads in a script, and what it proposes.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { initDrill } from '../../../../src/operations/init/init.ts';
import { readScript } from '../../../../src/operations/init/read-script.ts';
import { BackupDrill } from '../../../../src/project/drill-file/definition.ts';
import { parseYaml } from '../../../../src/support/yaml.ts';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-init-'));
});
afterEach(() => rm(home, { recursive: true }));

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(home, name)), { recursive: true });
    await writeFile(join(home, name), text);
  }
}

async function propose(script: string, from?: string) {
  await write({ 'ops/restore.sh': script });
  const runbook = join(home, 'ops/restore.sh');
  const options = { project: home, runbook, from: from && `directory:${join(home, from)}` };
  const { file, todos } = await initDrill([], options);
  const text = await readFile(file, 'utf8');
  return { drill: parseYaml(BackupDrill, text, { name: file, hint: '' }), todos };
}

test('paths of the manager are told from those of containers, and from what the script makes', () => {
  const script = `cd /opt/shop
mkdir -p /var/tmp/new
tar -xf /srv/backup/shop.tar -C /var/tmp/new
docker run --rm -v /srv/uploads:/data -v shop:/shop busybox:1.36 sh -c 'tar -xf /data/x.tar' # /none
docker exec -i $(docker ps -q -f name=db) pg_restore -d shop /dumps/x <"/srv/backup/shop.dump"
docker compose exec -T db psql -f /in/container`;
  expect(readScript(script)).toMatchObject({
    reads: [
      '/opt/shop',
      '/srv/backup/shop.tar',
      '/srv/uploads/x.tar',
      '/srv/uploads',
      '/srv/backup/shop.dump',
    ],
    images: ['busybox:1.36'],
    composes: true,
  });
});

test.for([
  ['rsync -a /srv/uploads/. /var/lib/docker/volumes/shop_uploads/_data/', '/srv/uploads'],
  ['cat /srv/dumps/shop-*.sql | psql', '/srv/dumps'],
  ['cat "/srv/dumps/shop-"*.sql | psql', '/srv/dumps'],
  ['cat /srv/dumps/shop-$(date +%F).sql | psql', '/srv/dumps'],
  ['cat /srv/dumps/*.sql | psql', '/srv/dumps'],
  ['read -p "Replace /srv/uploads? "', '/srv/uploads'],
  ['cp /shop-*.sql .', undefined],
  ['rsync -a "$1/" /srv/uploads/', undefined],
  ['tar -xf "$1" -C /srv/uploads', undefined],
  ['sed "s/SELECT a/b/g" x | sed -n \'/^COPY/p\'; echo "see /docs"', undefined],
  ['BACKUPS=${BACKUPS:-/srv/dumps}\ncat "$BACKUPS/shop.sql"', '/srv/dumps/shop.sql'],
  ['cat "$(mktemp -d)/shop.sql" "$WORK"/a.sql', undefined],
  ['from=/srv/a\nif $1; then\n  from=/srv/b\nfi\ncat $from', '/srv/a'],
  ['$dc run --rm web load /etc/web/export.sql', undefined],
  ['pg_dump >/srv/old-$DAY.sql; cat /srv/old-*.sql', undefined],
] as const)('a path is that of a file or a folder: %s', ([script, path]) => {
  expect(readScript(script).reads[0]).toBe(path);
});

test('questions are counted, with what the script compares the answer with', () => {
  const script = `read -rp "Are you sure? " sure
[ "$sure" = yes ] || exit 1
read -p "Really? [y/N] " -n 1 -r
if [[ ! $REPLY =~ ^[Yy]$ ]]; then exit 1; fi
read -p "Which day? " day
ls | while read -r one; do echo $one; done`;
  expect(readScript(script).typed).toEqual(['yes', 'y', undefined]);
});

test('a script for a stack becomes a drill that can start', async () => {
  await write({
    'deploy/shop.yml': `services:
  db: { image: 'postgres:17', environment: { POSTGRES_USER: shop }, volumes: ['data:/var/lib/postgresql/data'] }
volumes: { data: {} }`,
    'ops/db_password': 'tulip',
    'stored/shop/shop.sql': `-- PostgreSQL database dump
COPY public.orders (id) FROM stdin;
${'1\n'.repeat(50)}\\.
`,
  });
  const { drill, todos } = await propose(
    `docker secret create db_password /root/db_password
docker stack deploy -c /opt/stacks/shop/shop.yml shop
docker exec -i $(docker ps -q -f name=shop_db) psql -U shop </srv/backup/shop/shop.sql
docker run --rm -v shop_data:/data alpine:3.20 chown -R 70 /data`,
    'stored',
  );
  expect(todos).toEqual([]);
  expect(drill).toMatchObject({
    stack: { shop: '../deploy/shop.yml' },
    restore: { '/srv/backup/shop/shop.sql': { files: '/shop/shop.sql' } },
    runbook: {
      run: '../ops/restore.sh',
      place: { '/opt/stacks/shop': '../deploy', '/root/db_password': '../ops/db_password' },
      pulls: ['alpine:3.20'],
    },
    expect: [{ sql: 'select count(*) from orders', 'at-least': 5 }],
  });
});

test('a script for `docker compose` needs no stack, and what only the user knows is marked', async () => {
  await write({ 'app/compose.yml': 'services: { web: { image: web:1, ports: ["8080:80"] } }' });
  const { drill, todos } = await propose(
    'cd /opt/app\ntar -xf /srv/backup/app.tar -C data\ndocker compose up -d',
  );
  expect(drill.stack).toBeUndefined();
  expect(drill.runbook?.place).toEqual({ '/opt/app': '../app' });
  expect(drill.expect).toContainEqual({ tcp: ':8080' });
  expect(todos.map(({ where }) => where)).toContain('restore["/srv/backup/app.tar"]');
});

test('the drill of a runbook is written beside the one that there is', async () => {
  const script = 'docker stack deploy -c /opt/shop/shop.yml shop';
  await write({ 'deploy/shop.yml': 'services: { web: { image: web:1 } }', 'drills/shop.drill.yml': 'mine' });
  const { drill } = await propose(script);
  expect(drill.stack).toEqual({ shop: '../deploy/shop.yml' });
  expect(await readFile(join(home, 'drills/shop.drill.yml'), 'utf8')).toBe('mine');
  expect(await readFile(join(home, 'drills/shop-runbook.drill.yml'), 'utf8')).toContain('bring shop back');
  await expect(propose(script)).rejects.toThrow(/shop-runbook\.drill\.yml: already exists$/);
});

test('a drill of a runbook is not written twice', async () => {
  const script = 'docker stack deploy -c /opt/shop/shop.yml shop';
  await write({ 'deploy/shop.yml': 'services: { web: { image: web:1 } }' });
  await propose(script);
  await expect(propose(script)).rejects.toThrow(/\/shop\.drill\.yml: already exists$/);
});

test('a script that looks beside itself gets its project, its dump as an argument, and services that run', async () => {
  await write({
    'compose.yml': 'name: notes\nservices: { db: { image: "postgres:17" } }',
    'stored/notes-2026-12-21.sql':
      '-- PostgreSQL database dump\nCOPY public.notes (id) FROM stdin;\n1\n\\.\n',
  });
  const script =
    'cd "$(dirname "$0")/.."\n. /etc/restic.env\ndump=$1\ndocker compose exec -T db psql <"$dump"';
  const { drill } = await propose(script, 'stored');
  expect(drill.restore).toEqual({ '/srv/backup/': { files: '/notes-*.sql' } });
  expect(drill.runbook).toMatchObject({
    place: { [`/opt/${basename(home)}`]: '..', '/etc/restic.env': { command: 'TODO-command' } },
    arguments: ['/srv/backup/notes-*.sql'],
    'starts-empty': true,
  });
});

test('a page with several procedures gets its section, and its placeholders', async () => {
  await write({
    'ops/page.md': '# Backup\n```sh\ncat /srv/a\n```\n# Restore\n```sh\ndocker start <name>\n```\n',
  });
  const { file } = await initDrill([], { project: home, runbook: join(home, 'ops/page.md') });
  const drill = parseYaml(BackupDrill, await readFile(file, 'utf8'), { name: file, hint: '' });
  expect(drill.runbook).toMatchObject({ section: 'Restore', values: { '<name>': 'TODO-value' } });
  expect(drill.restore).toEqual({ 'TODO-folder': { files: 'TODO-path' } });
});

test('a page with blocks that name no language gets the section in which they run', async () => {
  await write({ 'ops/page.md': '# Shop\n## Restore\n```\ncd /opt\n```\n```sh\nls\n```\n' });
  const { file } = await initDrill([], { project: home, runbook: join(home, 'ops/page.md') });
  expect(await readFile(file, 'utf8')).toContain('section: Restore\n');
});

test('a bucket gets the only dump, and the manager the program that reads it', async () => {
  await write({
    'deploy/shop.yml': 'services: { db: { image: "postgres:17" } }',
    'backup/dumps/shop-2026-12-20.sql': '-- PostgreSQL database dump\nCREATE TABLE orders (id int);\n',
  });
  const script =
    'docker stack deploy -c /opt/shop/shop.yml shop\naws s3 cp s3://shop/db/shop-$1.sql - | psql';
  const { drill } = await propose(script, 'backup');
  expect(drill.restore).toMatchObject({ 's3://shop/db/': { files: '/dumps/shop-*.sql' } });
  expect(drill.runbook?.packages).toEqual(['awscli']);
});

test('a script that people start at the top of its project gets that, and the questions of what it sources', async () => {
  await write({
    'compose.yml': 'services: { web: { image: web:1, ports: ["8080:80"] } }',
    'ops/lib.sh': 'select dump in a b; do break; done\ndocker compose up -d',
  });
  const { drill } = await propose('source ops/lib.sh');
  expect(drill.runbook).toMatchObject({ place: { [`/opt/${basename(home)}`]: '..' }, answers: ['1'] });
  expect(drill.expect).toContainEqual({ tcp: ':8080' });
});

test('a script that only scales services gets the compose file that people name', async () => {
  await write({
    'deploy/shop.yml': 'services: { web: { image: web:1 } }',
    'ops/restore.sh': 'docker service scale shop_web=0\nrm -rf /srv/files/*\ncp a /srv/files',
  });
  const options = { project: home, runbook: join(home, 'ops/restore.sh') };
  const { file } = await initDrill([join(home, 'deploy/shop.yml')], options);
  const drill = parseYaml(BackupDrill, await readFile(file, 'utf8'), { name: file, hint: '' });
  expect(drill.runbook).toMatchObject({ place: { '/opt/deploy': '../deploy' }, 'starts-empty': true });
  expect(drill.restore).toEqual({ 'TODO-folder': { files: 'TODO-path' } });
});

test('what a script uses of an answer is left to fill in', () => {
  const script = [
    'read -p "Which file? " file',
    'tar xf "$file"',
    'read sure',
    'case "$sure" in y*) ;; esac',
  ];
  expect(readScript(script.join('\n')).typed).toEqual(['TODO-answer', undefined]);
});

test('a script in backup/ that looks for its own directory does not read itself from the backup', async () => {
  await write({
    'compose.yml': 'services: { web: { image: nginx } }',
    'backup/restore.sh': 'cd "$(dirname "$0")/.."\ncp -a /srv/dumps/site ./site\ndocker compose up -d',
    'stored/site/index.html': 'page',
  });
  const runbook = join(home, 'backup/restore.sh');
  const { file } = await initDrill([], { project: home, runbook, from: `directory:${join(home, 'stored')}` });
  const drill = parseYaml(BackupDrill, await readFile(file, 'utf8'), { name: file, hint: '' });
  expect(Object.keys(drill.restore)).toEqual(['/srv/dumps/site']);
});

test('a called script that is not valid text is named, and one that does not exist is left out', async () => {
  await write({ 'ops/steps.sh': '' });
  await writeFile(join(home, 'ops/steps.sh'), Buffer.from('echo caf\xe9\n', 'latin1'));
  await expect(propose('./steps.sh\n')).rejects.toThrow(/steps\.sh, line 1, column 9: not valid UTF-8/);
  await expect(propose('./downloaded.sh\n')).resolves.toHaveProperty('drill');
});
