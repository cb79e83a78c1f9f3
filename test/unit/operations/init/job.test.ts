// What `init --job` reads from backup scripts and sidecars, and what it leaves to the user.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { initDrill } from '../../../../src/operations/init/init.ts';
import { BackupDrill } from '../../../../src/project/drill-file/definition.ts';
import { readText } from '../../../../src/support/read-text.ts';
import { createJobProject } from '../../../support/job-project.ts';

const { home, write } = await createJobProject();
const WEB = { image: 'web', volumes: ['uploads:/srv/uploads'] };
const DB = { image: 'postgres:17', volumes: ['db:/var/lib/postgresql/data'] };
const SIDECAR = {
  image: 'tools',
  command: ['sh', '-c', 'while sleep 1d; do /job.sh; done'],
  volumes: ['./job.sh:/job.sh:ro', 'uploads:/data/uploads:ro', '/mnt/nas:/out'],
};

/** @param more further top-level fields of the stack */
async function propose(script: string, services: object, job = ['backup'], more: object = {}) {
  await write('job.sh', script);
  const volumes = { db: {}, uploads: {}, dumps: {} };
  const stack = await write('shop.yml', { services: { web: WEB, db: DB, ...services }, volumes, ...more });
  const { file, todos } = await initDrill([stack], { project: home, job, force: true, stack: true });
  const text = await readText(file);
  const drill = parse(text) as Readonly<Record<string, unknown>>;
  BackupDrill.parse(drill);
  return { file, text, drill, todos: todos.map(({ where }) => where) };
}

const inSidecar = (script: string, more: object = {}) => propose(script, { backup: { ...SIDECAR, ...more } });
const onHost = (script: string) => propose(script, {}, [join(home, 'job.sh')]);

const UPLOADS = '/var/lib/docker/volumes/shop_uploads/_data';

test.for([
  [
    'pg_dump -f /out/new; mv /out/new /out/shop-$(date +%F).sql; tar czf /out/up-$(date +%F).tgz -C /data/uploads .',
    [{ directory: '/mnt/nas' }, '/shop-*.sql', '/up-*.tgz/'],
  ],
  [
    'D=/out/$(date +%F); pg_dump 2>/dev/null | gzip >$D/db.sql.gz; tar --create --file=$D/all.tar /data',
    [{ directory: '/mnt/nas' }, '/*/db.sql.gz', '/*/all.tar/data/uploads'],
  ],
  [
    'pg_dump >/tmp/db.sql; gzip /tmp/db.sql; restic -r /out/repo backup --exclude /data/uploads/x /tmp /data',
    [{ restic: '/mnt/nas/repo' }, '/tmp/db.sql.gz', '/data/uploads'],
  ],
  [
    'export RESTIC_REPOSITORY=sftp:me@nas:/r; pg_dump | restic backup --stdin --stdin-filename db.sql; cd /data; restic backup uploads',
    [{ restic: 'sftp:me@nas:/r' }, '/db.sql', '/uploads'],
  ],
  [
    'pg_dump -Fc --file /tmp/db.dump; borg create ssh://me@nas/./shop::{now} /tmp/db.dump /data/uploads',
    [{ borg: 'ssh://me@nas/./shop' }, '/tmp/db.dump', '/data/uploads'],
  ],
  [
    'pg_dump | aws s3 cp - s3://shop/db-$(date +%F).sql; aws s3 sync /data/uploads s3://shop/files --delete',
    [{ directory: 's3://shop' }, '/db-*.sql', '/files'],
  ],
  [
    'pg_dump >/out/db.sql; rsync -a /data/uploads /out; rsync -a -e "ssh -p 2222" /out/ me@nas:/shop/',
    [{ directory: 'ssh://me@nas:2222/shop' }, '/db.sql', '/uploads'],
  ],
] as const)('follows the data through a sidecar that runs %s', async ([script, [from, postgres, files]]) => {
  const { drill, todos, file } = await inSidecar(script, { environment: { RESTIC_PASSWORD: 'hidden' } });
  expect(file).toBe(join(home, 'drills/shop-job.drill.yml'));
  expect(drill).toEqual({
    stack: { shop: '../shop.yml' },
    backup: { in: 'backup', command: '/job.sh' },
    from,
    restore: { db: { postgres }, uploads: { files } },
  });
  expect(todos).toEqual([]);
});

test('follows the data through the containers that a script of the host uses', async () => {
  const { drill, todos } = await onHost(`
    docker exec shop_db pg_dumpall --globals-only >/srv/backup/roles.sql
    docker exec shop_db sh -c 'pg_dump shop >/tmp/shop.sql'
    docker cp shop_db:/tmp/shop.sql /srv/backup
    docker run --rm -v shop_uploads:/v -v /srv/backup:/b alpine:3 tar cf /b/uploads.tar -C /v .`);
  expect(drill).toMatchObject({
    backup: { run: '../job.sh', pulls: ['alpine:3'] },
    from: { directory: '/srv/backup' },
    restore: { db: { postgres: '/shop.sql', roles: '/roles.sql' }, uploads: { files: '/uploads.tar/' } },
  });
  expect(todos).toEqual([]);
});

test('runs a script in the service that mounts it', async () => {
  const { drill } = await propose('pg_dump', { backup: { ...SIDECAR, command: 'crond -f' } }, [
    join(home, 'job.sh'),
  ]);
  expect(drill['backup']).toEqual({ in: 'backup', cron: '/job.sh' });
});

test.for([
  ['/etc/cron.d/shop', '0 2 * * * root . /etc/profile; /job.sh hidden >/proc/1/fd/1', { cron: '/job.sh' }],
  ['/etc/crontabs/root', '0 2 * * * cd / && sh job.sh\n0 * * * * /usr/bin/warm-cache', { cron: 'job.sh' }],
  ['/etc/crontabs/root', '0 2 * * * /job.sh daily\n0 3 * * 0 /job.sh weekly', { cron: 'TODO-entry' }],
  ['/etc/periodic/daily/save', '#!/bin/sh\n/job.sh', { cron: '/etc/periodic/daily' }],
  [
    '/etc/cron.daily/save',
    '#!/bin/sh\n/job.sh',
    { cron: '/etc/cron.daily', command: '/etc/cron.daily/save' },
  ],
] as const)('names the entry of %s: %s', async ([path, crontab, fields]) => {
  await write('crontab', `${crontab}\n`);
  const volumes = [...SIDECAR.volumes, `./crontab:${path}`];
  const { drill, text } = await inSidecar('pg_dump >/out/db.sql', { command: 'crond -f', volumes });
  expect(drill['backup']).toEqual({ in: 'backup', ...fields });
  expect(drill['restore']).toMatchObject({ db: { postgres: '/db.sql' } });
  expect(text).not.toContain('hidden');
});

test('reads the script of a sidecar that the host calls', async () => {
  const host = await write('nightly.sh', 'docker exec shop_backup /job.sh');
  const { drill } = await propose('pg_dump >/out/db.sql; cp -a /data/uploads /out', { backup: SIDECAR }, [
    host,
  ]);
  expect(drill['restore']).toEqual({ db: { postgres: '/db.sql' }, uploads: { files: '/uploads' } });
  expect(drill).not.toHaveProperty('leave-out');
});

test('gives a target in another store its own source', async () => {
  const { drill } = await inSidecar('pg_dump >/out/db.sql; aws s3 sync /data/uploads s3://media');
  expect(drill['restore']).toEqual({
    db: { postgres: '/db.sql' },
    uploads: { files: '/', from: { directory: 's3://media' } },
  });
});

test('follows a dump from one sidecar through the next, and leaves out the scheduler', async () => {
  const dump = {
    image: 'postgres:17',
    command: 'pg_dump -f /dumps/shop.sql',
    volumes: ['dumps:/dumps'],
    deploy: { replicas: 0 },
  };
  const backup = { ...SIDECAR, volumes: [...SIDECAR.volumes, 'dumps:/data/dumps:ro'] };
  const cron = { image: 'crazymax/swarm-cronjob' };
  const { drill } = await propose('cp -a /data/. /out/all', { dump, backup, cron }, ['dump', 'backup']);
  expect(drill).toMatchObject({
    backup: [{ in: 'dump' }, { in: 'backup', command: '/job.sh' }],
    from: { directory: '/mnt/nas/all' },
    restore: { db: { postgres: '/dumps/shop.sql' }, uploads: { files: '/uploads' } },
  });
  expect(Object.keys(drill['leave-out'] as object)).toEqual(['cron']);
});

test.for([
  ['a volume that the job does not save', 'pg_dump >/out/db.sql', ['restore.uploads']],
  ['a dump that stays in the container', 'pg_dump >/tmp/db.sql; cp -a /data/uploads /out/', ['restore.db']],
  [
    'which of two dumps to restore',
    'pg_dump a >/out/a.sql; pg_dump b >/out/b.sql; cp -a /data/uploads /out/',
    ['restore.db'],
  ],
  [
    'the remote of rclone',
    'pg_dump >/out/db.sql; cp -a /data/uploads /out/; rclone sync /out b2:shop',
    ['from'],
  ],
  ['a program that it does not know', 'kopia snapshot /data', ['from', 'restore.db', 'restore.uploads']],
  [
    'a password that no file has',
    'pg_dump >/tmp/x; restic -r /out backup /tmp/x /data',
    ['env.RESTIC_PASSWORD'],
  ],
] as const)('asks about %s', async ([, script, todos]) => {
  expect((await inSidecar(script)).todos).toEqual(todos);
});

test('asks what copies a backup away that stays in a local volume', async () => {
  const { drill, todos } = await inSidecar('pg_dump >/out/db.sql; cp -a /data/uploads /out/', {
    volumes: [...SIDECAR.volumes.slice(0, 2), 'dumps:/out'],
  });
  expect(drill['from']).toEqual({ directory: 'dumps' });
  expect(todos).toEqual(['copied-away']);
});

test('lets a sidecar that loops run its own command, and takes no password from it', async () => {
  const loop = 'while :; do pg_dump -d postgres://shop:hidden@db >/out/db.sql; sleep 1d; done';
  for (const command of [['sh', '-c', loop], '/job.sh', 'sh -c "while sleep 1d; do /job.sh hidden; done"']) {
    const { drill, text } = await inSidecar(loop, { command });
    expect(drill['backup']).toEqual({ in: 'backup' });
    expect(drill).toMatchObject({ restore: { db: { postgres: '/db.sql' } } });
    expect(text).not.toContain('hidden');
  }
  const { text, todos } = await inSidecar('restic -r rest:https://me:hidden@nas/shop backup /data');
  expect(todos).toContain('from');
  expect(text).not.toContain('hidden');
});

test('reads the compose file for an image with its own backup script', async () => {
  const backup = {
    image: 'mazzolino/restic',
    environment: { RESTIC_REPOSITORY: 's3:https://s3.example/shop', RESTIC_PASSWORD: 'hidden' },
    volumes: ['uploads:/data/uploads:ro'],
  };
  const { drill, todos } = await propose('', { backup });
  expect(drill).toMatchObject({
    from: { restic: 's3:https://s3.example/shop' },
    restore: { uploads: { files: '/data/uploads' } },
  });
  expect(todos).toEqual(['backup', 'restore.db']);
});

test('makes up passwords, and asks for other values', async () => {
  const environment = {
    DB_PASSWORD: '${DB_PASSWORD}',
    URL: '${URL}',
    RESTIC_PASSWORD_FILE: '/run/secrets/a',
  };
  const secrets = { a: { external: true, name: 'shop_a' }, tls_key: { external: true } };
  const { drill } = await propose(
    '',
    { backup: { ...SIDECAR, environment, secrets: ['a', 'tls_key'] } },
    ['backup'],
    { secrets },
  );
  expect(drill).toMatchObject({
    env: { DB_PASSWORD: 'only-for-tests', URL: 'TODO-value' },
    secrets: { shop_a: { value: 'only-for-tests' }, tls_key: { value: 'TODO-value' } },
  });
});

test.for([
  'export RESTIC_PASSWORD_FILE=/run/secrets/pw; restic -r /out backup /data',
  'RESTIC_PASSWORD=$(cat /run/secrets/pw) restic -r /out backup /data',
  'restic -r /out --password-file /run/secrets/pw backup /data',
])('tells the drill about the password file in %s', async (script) => {
  expect((await inSidecar(script)).drill['env']).toEqual({ RESTIC_PASSWORD_FILE: '/run/secrets/pw' });
});

test('names the env file that a script sources, and asks for one that only production has', async () => {
  await write('test.env', 'RESTIC_REPOSITORY=/mnt/nas\nRESTIC_PASSWORD=hidden\n');
  const own = await onHost(`. "$(dirname "$0")/test.env"; restic backup ${UPLOADS}`);
  expect(own.drill['from']).toEqual({ restic: '/mnt/nas', env: '../test.env' });
  const { drill } = await onHost(`. /etc/restic/shop.env; restic -r /mnt/nas backup ${UPLOADS}`);
  expect(drill['backup']).toEqual({ run: '../job.sh', place: { '/etc/restic/shop.env': 'TODO-file' } });
  expect(drill).not.toHaveProperty('env');
});

test('finds the script in a service of an inactive profile, which has the image of the database', async () => {
  const script = await write(
    'ops/save.sh',
    'work=$(mktemp -d); pg_dump >$work/db.sql; tar czf /out/$(date +%F).tgz -C /data uploads -C $work db.sql',
  );
  const save = {
    image: 'postgres:17',
    profiles: ['tools'],
    command: 'sh /ops/save.sh',
    environment: { PGHOST: 'db' },
    volumes: ['./ops:/ops:ro', ...SIDECAR.volumes.slice(1)],
  };
  const project = await write('compose.yml', {
    services: { web: WEB, db: DB, save },
    volumes: { db: {}, uploads: {} },
  });
  const { file } = await initDrill([project], { project: home, job: [script], compose: true });
  expect(parse(await readText(file))).toEqual({
    compose: '../compose.yml',
    backup: { in: 'save' },
    from: { directory: '/mnt/nas' },
    restore: { db: { postgres: '/*.tgz/db.sql' }, uploads: { files: '/*.tgz/uploads' } },
  });
});

test('refuses a job that is neither a file nor a service', async () => {
  await expect(propose('', {}, ['bakup'])).rejects.toMatchObject({
    message: '--job bakup: neither a file nor a service of shop',
    hint: expect.stringContaining('web, db') as string,
  });
});
