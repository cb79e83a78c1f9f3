// What `init --job` reads from backup scripts and sidecars, and what it leaves to the user.
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { initDrill } from '../../../../src/operations/init/init.ts';
import { TEST_KEY } from '../../../../src/operations/init/job/test-values.ts';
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
    'pg_dump >/tmp/x; restic -r /out backup --stdin --stdin-filename db.sql </tmp/x; restic -r /out backup /data',
    [{ restic: '/mnt/nas' }, '/db.sql', '/data/uploads'],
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
  [
    'pg_dump >/tmp/db.sql; aws s3 cp /tmp/db.sql s3://shop/db.sql --sse AES256; aws --profile x s3 sync /data/uploads s3://shop/files',
    [{ directory: 's3://shop' }, '/db.sql', '/files'],
  ],
  [
    'pg_dump | gzip -9 >/out/db.sql.gz; gzip -t /out/db.sql.gz || rm /out/db.sql.gz; tar cfz /out/up.tgz -C /data uploads',
    [{ directory: '/mnt/nas' }, '/db.sql.gz', '/up.tgz/uploads'],
  ],
  [
    'cd /data; pg_dump >db.sql; zip -qr /out/shop-$(date +%F) db.sql uploads; rm db.sql',
    [{ directory: '/mnt/nas' }, '/shop-*.zip/db.sql', '/shop-*.zip/uploads'],
  ],
  [
    `run() { shift; "$@"; }
    dump() { local to=/tmp/other; run label pg_dump; }
    pack() { local from="$1" to="$2"; tar czf "$to" -C "$from" .; }
    never() { pg_dump >/out/never.sql; }
    main() { dump | gzip >"$to/db.sql.gz"; pack /data/uploads "$to/\${1:-up}.tgz"; }
    to=/out; main "$@"`,
    [{ directory: '/mnt/nas' }, '/db.sql.gz', '/up.tgz/'],
  ],
  [
    `upload() { aws s3 cp - "s3://shop/$1"; }; pg_dump | upload db.sql
    for dir in /data/cache /data/uploads; do if true; then from=$dir; fi; tar c -C $from . | upload "up.tar"; done`,
    [{ directory: 's3://shop' }, '/db.sql', '/up.tar/'],
  ],
  [
    `if [ -n "$1" ]; then TO="$1"; else TO=/out; fi; [ -d "$TO" ] || TO="$PWD/$TO"
    sh -c pg_dump >"$TO/db.sql"; cp -a /data/uploads "$TO/"`,
    [{ directory: '/mnt/nas' }, '/db.sql', '/uploads'],
  ],
  [
    `pg_dump >/out/db.sql; cp -a /data/uploads /out/; [[ -n $NAS ]] && rsync -a /out/ "$NAS"
    if [ -n "\${BUCKET:-}" ] && true; then aws s3 sync /out "s3://$BUCKET"; fi`,
    [{ directory: '/mnt/nas' }, '/db.sql', '/uploads'],
  ],
  [
    `pg_dump >/out/db.sql; cp -a /data/uploads /out/; if [ -n "$RESTIC_PASSWORD" ]; then aws s3 sync /out s3://shop; fi`,
    [{ directory: 's3://shop' }, '/db.sql', '/uploads'],
  ],
  [
    `DAY=$(date +%F); pg_dump >/out/db-$DAY.sql.part; tar c -C /data uploads >/out/up-$DAY.tar.part
    for file in db-$DAY.sql up-$DAY.tar; do
      mv /out/$file.part /out/$file; [ "$(date +%u)" = 7 ] && cp /out/$file /out/weekly/$file
    done`,
    [{ directory: '/mnt/nas' }, '/db-*.sql', '/up-*.tar/uploads'],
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

test.for([
  ['F=/out/db.sql; pg_dump >$F; gzip $F && F=$F.gz; aws s3 cp $F s3://shop/', 's3://shop', '/db.sql.gz'],
  ['F=/out/a; while :; do F=/out/db.sql; pg_dump >$F; done', '/mnt/nas', '/db.sql'],
  ['die() { mv /out/db.sql /out/failed.sql; exit 1; }; pg_dump >/out/db.sql || die', '/mnt/nas', '/db.sql'],
  ['TO=/out/a; rare() { TO=/out/b; }; if late; then rare; fi; pg_dump >$TO/db.sql', '/mnt/nas/a', '/db.sql'],
  [
    'save() { case $1 in db) pg_dump >/out/$1.sql ;; *) ls ;; esac; }; save x; save db',
    '/mnt/nas',
    '/db.sql',
  ],
  [
    'keep() { cp /tmp/db.sql /out/$1/; }; pg_dump >/tmp/db.sql; keep a; late && keep b',
    '/mnt/nas/a',
    '/db.sql',
  ],
  [
    'pg_dump >/tmp/db.sql; for to in a b; do due || continue; cp /tmp/db.sql /out/$to/; done',
    '/mnt/nas/a',
    '/db.sql',
  ],
  [
    'up() { [ -z "$S3" ] && return; aws s3 sync /out s3://a; }; pg_dump >/out/db.sql; up',
    '/mnt/nas',
    '/db.sql',
  ],
  [': "${S3:=s3://a}"; pg_dump >/out/db.sql; [ -n "$S3" ] && aws s3 sync /out $S3', 's3://a', '/db.sql'],
  ['. /etc/own; pg_dump >/out/db.sql; [ -n "$S3" ] && aws s3 sync /out s3://a', 's3://a', '/db.sql'],
  ["docker exec shop_db sh -c 'exec pg_dump' >/out/db.sql", '/mnt/nas', '/db.sql'],
  ['pg_dump >/out/.new; if ! gzip -c /out/.new >/out/db.gz; then exit 1; fi', '/mnt/nas', '/db.gz'],
  [
    'save() { pg_dump >/out/.new; test -s /out/.new && cp /out/.new /out/db.sql; rm /out/.new; }; save',
    '/mnt/nas',
    '/db.sql',
  ],
] as const)('takes the branches of a usual run of %s', async ([script, directory, postgres]) => {
  expect((await inSidecar(script)).drill).toMatchObject({
    from: { directory },
    restore: { db: { postgres } },
  });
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
  const { drill, text } = await inSidecar('pg_dump | cat >/out/db.sql', { command: 'crond -f', volumes });
  expect(drill['backup']).toEqual({ in: 'backup', ...fields });
  expect(drill['restore']).toMatchObject({ db: { postgres: '/db.sql' } });
  expect(text).not.toContain('hidden');
});

test('names the entry of a crontab that the entrypoint writes, with the schedule from a variable', async () => {
  const command = [
    'sh',
    '-c',
    'cat >/etc/crontabs/root <<END\n$${WHEN:-0 2 * * *} sh /job.sh\nEND\ncrond -f',
  ];
  await write('other.sh', '#!/bin/sh');
  const volumes = [...SIDECAR.volumes, './other.sh:/other.sh'];
  const { drill } = await inSidecar('pg_dump >/out/db.sql', { command, volumes });
  expect(drill['backup']).toEqual({ in: 'backup', cron: '/job.sh' });
});

test('lists the hosts that the job pings, without their secret, a container or an upload', async () => {
  const { drill, text } = await onHost(`
    URL=https://hc-ping.com/hidden
    curl -fsS "$URL/start"; wget -qO- 'http://kuma.example:3001/api/push/hidden?status=up'; curl "$URL"
    curl http://web/health; curl http://127.0.0.1:8080/; curl -T /srv/db.sql https://dav.example/`);
  expect(drill['pings']).toEqual(['hc-ping.com', 'kuma.example:3001']);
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

test.for([
  [
    `sqlite3 /data/uploads/app.db ".backup '/tmp/app.db'"; gzip -c /tmp/app.db >/out/app-$(date +%F).db.gz`,
    '/app-*.db.gz',
  ],
  [`sqlite3 /data/uploads/app.db ".output '/out/the app.sql'" .dump >>/out/log`, '/the app.sql'],
  ['sqlite3 -readonly /data/uploads/app.db .dump >/out/app.sql', '/app.sql'],
  [`sqlite3 /data/uploads/app.db "VACUUM INTO '/out/app.db'"`, '/app.db'],
] as const)('restores the SQLite database of %s', async ([script, sqlite]) => {
  const { drill, todos } = await inSidecar(`pg_dump >/out/db.sql; ${script}`);
  expect(drill['restore']).toMatchObject({ web: { sqlite, at: '/srv/uploads/app.db' } });
  expect(todos).toEqual(['restore.uploads']);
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
    'the dumps of a loop over databases',
    'for db in a b; do pg_dump $db >/out/$db.sql; done; cp -a /data/uploads /out/',
    ['restore.db'],
  ],
  [
    'a bucket that an env file may name',
    'export $(cat /e); pg_dump >/out/db.sql; cp -a /data/uploads /out/; [ -n "$B" ] && aws s3 sync /out "s3://$B"',
    ['from'],
  ],
  [
    'the remote of rclone',
    'pg_dump >/out/db.sql; cp -a /data/uploads /out/; rclone sync /out b2:shop',
    ['from'],
  ],
  [
    'the key of an encrypted dump',
    'pg_dump | age -r "$TO" -o /out/db.sql.age; cp -a /data/uploads /out/',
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

test.for([
  ['aws s3 cp /out/db.sql s3://shop/db.sql --grants read=hidden', 'the option --grants of aws'],
  ['rsync -aR /out/db.sql me@nas:/shop/', 'the option -R of rsync'],
  ['cp -t /out/old /out/db.sql', 'the option -t of cp'],
  ['gzip --suffix=hidden /out/db.sql', 'the option --suffix of gzip'],
  ['tar cf /out/all.tar --transform s/out/in/ /out/db.sql', 'the option --transform of tar'],
  ['restic -r /out/repo backup --new hidden /out/db.sql', 'the option --new of restic'],
  ['tar czf "/out/$1" -C /out db.sql', 'the name of its archive'],
  ['mv /out/db.sql "$TARGET/db.sql"', 'computes the path'],
  ['mv /out/db.sql "/out/$(name-of-backup)"', 'path of the dump'],
  ['gzip /out/*.sql', 'finds by a pattern'],
  ['for file in $(ls /out); do mv "/out/$file" "/out/$file.old"; done', 'finds by a pattern'],
  ['mc cp /out/db.sql minio/shop; rm /out/db.sql', 'path of the dump'],
] as const)('guesses no path for a dump after %s', async ([command, reason]) => {
  const { drill, text } = await inSidecar(`pg_dump >/out/db.sql; ${command}`, { image: 'tools:1' });
  expect(drill['restore']).toMatchObject({ db: { postgres: 'TODO-dump' } });
  expect(text).toContain(reason);
  expect(text).not.toContain('hidden');
});

test('names `empty` in each question about a restore target', async () => {
  const web = { ...WEB, volumes: [...WEB.volumes, './media:/srv/media'] };
  const mongo = { image: 'mongo:8', volumes: ['dumps:/data/db'] };
  const { text } = await propose('true', { web, mongo }, [join(home, 'job.sh')]);
  const lines = text.split('restore:\n')[1]?.match(/^ .*/gm);
  expect(lines).toEqual(
    Array.from({ length: 4 }, () => expect.stringMatching(/# TODO: .*or \{ empty: /) as string),
  );
  expect(text).toMatch(/\.\/media: .*or \{ project: /);
});

test('asks once why the job saves none of several targets, or about each of them', async () => {
  const web = { ...WEB, volumes: [...WEB.volumes, 'dumps:/srv/media'] };
  const { text, todos } = await propose('pg_dump >/out/db.sql', { web, backup: SIDECAR });
  expect(todos).toEqual(['restore.uploads']);
  expect(text).toContain('why uploads, dumps need no backup');
  expect(parse(text.replace('TODO-why', 'caches'))).toMatchObject({
    restore: { uploads: { empty: 'caches' }, dumps: { empty: 'caches' } },
  });

  const asked: string[] = [];
  const ask = ({ about }: { about: string }) => Promise.resolve(asked.push(about) === 1 ? 'each' : 'empty');
  await initDrill([join(home, 'shop.yml')], {
    project: home,
    job: ['backup'],
    force: true,
    stack: true,
    ask,
  });
  expect(asked).toEqual(['restore', 'restore.uploads', 'restore.dumps']);
});

test.for([
  ['pg_dump >/out/db.sql', { chat: undefined, dumps: { empty: 'TODO-why' } }],
  ['pg_dump >/out/db.sql; mongodump -o /out/all', { chat: { load: 'TODO-backup' }, dumps: undefined }],
] as const)(
  'asks for the backup of a data store only if the job names it: %s',
  async ([script, expected]) => {
    const services = { chat: { image: 'mongo:8', volumes: ['dumps:/data/db'] }, backup: SIDECAR };
    const { chat, dumps } = (await propose(script, services)).drill['restore'] as Record<string, unknown>;
    expect({ chat, dumps }).toEqual(expected);
  },
);

test('finds the paths of a library that a script sources from another directory', async () => {
  await write('lib/common.sh', 'ROOT="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"');
  const { drill } = await onHost('. lib/common.sh; docker exec shop_db pg_dump >"$ROOT/backups/db.sql"');
  expect(drill['from']).toEqual({ directory: '../backups' });
});

test('reads the entry that a Dockerfile writes with tabs, for a script that it copies under its own name', async () => {
  const drill = await inClone(
    'pg_dump >/out/db.sql',
    {
      services: { db: DB, backup: { build: '.', volumes: ['/mnt/nas:/out'] } },
    },
    {
      Dockerfile: String.raw`FROM alpine
COPY job.sh /opt/job.sh
RUN echo -e "0\t3\t*\t*\t*\t/opt/job.sh" >>/var/spool/cron/crontabs/root
CMD ["crond", "-f"]`,
    },
  );
  expect(drill).toMatchObject({ backup: { cron: '/opt/job.sh' }, restore: { db: { postgres: '/db.sql' } } });
});

/** Runs `init` for a host script in a project of its own, without `--stack` or `--compose`. */
async function inClone(script: string, compose: object = {}, files: Readonly<Record<string, string>> = {}) {
  const folder = `${crypto.randomUUID()}/shop`;
  for (const [name, text] of Object.entries(files)) await write(`${folder}/${name}`, text);
  const job = [await write(`${folder}/job.sh`, script)];
  const stack = await write(`${folder}/compose.yml`, {
    services: { db: DB },
    volumes: { db: {} },
    ...compose,
  });
  await execa('git', ['init', '--quiet'], { cwd: join(home, folder) });
  const { file } = await initDrill([stack], { project: join(home, folder), job });
  const drill = parse(await readText(file)) as Readonly<Record<string, unknown>>;
  BackupDrill.parse(drill);
  return drill;
}

test("follows a bind mount that the script knows by production's path, and the copy of a stopped data store", async () => {
  const services = { chat: { image: 'mongo:8', volumes: ['./chat:/data/db'] } };
  const script = 'cd /opt/shop; docker compose stop; tar cf /mnt/nas/all.tar /opt/shop/chat';
  expect(await inClone(script, { services, volumes: {} })).toMatchObject({
    backup: { place: { '/opt/shop': '..' } },
    restore: { './chat': { files: '/all.tar/opt/shop/chat' } },
  });
});

test('writes no path for a bind mount that begins with an unset variable', async () => {
  const services = { db: DB, web: { image: 'web', volumes: ['${DATA}/uploads:/uploads'] } };
  const { restore } = await inClone(DUMPS, { services });
  expect(Object.keys(restore as object)).toEqual(['db', 'TODO-data/uploads']);
});

test('lists the mounts inside a mounted project directory that the job does not save', async () => {
  const services = { db: DB, web: { image: 'web', volumes: ['.:/app', './uploads:/app/uploads'] } };
  const { restore } = await inClone(DUMPS, { services });
  expect(Object.keys(restore as object)).toEqual(['db', './', './uploads']);
});

test('writes a relative path for a directory beside the project', async () => {
  const { from } = await inClone('docker compose exec db pg_dump >"$(dirname "$0")/../dumps/db.sql"');
  expect(from).toEqual({ directory: '../../dumps' });
});

test.for([
  ['always', { COMPOSE_PROFILES: 'nightly' }],
  ['no', undefined],
] as const)('starts the profile of a loop with restart: %s', async ([restart, env]) => {
  const command = ['sh', '/job.sh'];
  const backup = { image: 'tools', restart, command, profiles: ['nightly'], volumes: ['./job.sh:/job.sh'] };
  const drill = await inClone('while :; do pg_dump; sleep 1d; done', { services: { db: DB, backup } });
  expect({ backup: drill['backup'], env: drill['env'] }).toEqual({ backup: { in: 'backup' }, env });
});

test('takes no service for a sidecar because its project is called backup', async () => {
  const services = { db: DB, web: { build: '.' } };
  expect(await inClone(DUMPS, { name: 'backup', services }, { Dockerfile: 'FROM web' })).not.toHaveProperty(
    'leave-out',
  );
});

test.for([
  ['docker compose exec -T db pg_dump', { compose: '../compose.yml' }],
  ['docker compose -p live exec -T db pg_dump', { compose: { live: '../compose.yml' } }],
  ['docker compose stop; docker run -v live_db:/v alpine tar c /v', { compose: { live: '../compose.yml' } }],
  ['docker exec live-db-1 pg_dump', { compose: { live: '../compose.yml' } }],
  ['docker exec $(docker ps -qf name=shop_db) pg_dump', { stack: { shop: '../compose.yml' } }],
  [
    'docker service scale live_db=0; docker run -v live_db:/v alpine tar c /v',
    { stack: { live: '../compose.yml' } },
  ],
] as const)('deploys as the job expects, if it calls %s', async ([command, subject]) => {
  expect(await inClone(`${command} >/mnt/nas/db.sql`)).toMatchObject(subject);
});

const DUMPS = 'docker compose exec -T db pg_dump >/mnt/nas/db.sql';
const withDb = (more: object) => ({ services: { db: { ...DB, ...more } } });
const USES_BOTH = withDb({ environment: { POSTGRES_USER: '${NAME}', POSTGRES_PASSWORD: '${PASSWORD}' } });

test.for<[string, object, Record<string, string>, object, string?]>([
  [
    'the example of .env, with a password where it has none',
    USES_BOTH,
    { '.env.example': 'NAME=shop\nPASSWORD=\nSMTP_PASSWORD=\nZONE=<yours>' },
    { 'env-files': { '../.env': ['../.env.example', { PASSWORD: 'only-for-tests', ZONE: 'TODO-value' }] } },
  ],
  [
    'a value in the file for a required variable that the example leaves empty',
    withDb({ environment: { SITE: '${SITE:?}', APP_KEY: '${APP_KEY}' } }),
    { '.env.example': 'SITE=' },
    { 'env-files': { '../.env': ['../.env.example', { SITE: 'TODO-value' }] }, env: { APP_KEY: TEST_KEY } },
  ],
  [
    'a question for what the script requires from outside, and for an env file that it sources',
    {},
    { 'own.env': 'OWN=1' },
    {
      'env-files': { '../secrets.env': 'TODO-file' },
      env: { AGE_KEY: 'TODO-value', DB_PASSWORD: 'only-for-tests' },
    },
    `. ./secrets.env; . ./own.env; [ -f local.env ] && . ./local.env; TO=/mnt
    : "\${AGE_KEY:?}" "\${DB_PASSWORD:?}" "\${OWN:?}" "\${TO:?}" "$OPTIONAL"; docker compose exec db pg_dump`,
  ],
  [
    'a name for the database only if the job takes it from the same variable',
    withDb({ environment: { POSTGRES_DB: '${NAME}', POSTGRES_USER: '${OWNER}' } }),
    {},
    { env: { NAME: 'drill', OWNER: 'TODO-value' } },
    'docker compose exec db pg_dump -U clerk "$NAME"',
  ],
  [
    'a question for the tag of an image that the example leaves empty',
    { services: { db: DB, web: { image: 'web:${TAG}' } } },
    { '.env.example': 'TAG=' },
    { 'env-files': { '../.env': ['../.env.example', { TAG: 'TODO-value' }] } },
  ],
  [
    'a question for what the example leaves empty, if the dump needs it',
    {},
    { '.env.example': 'DB_HOST=\nWEBHOOK=' },
    { 'env-files': { '../.env': ['../.env.example', { DB_HOST: 'TODO-value' }] } },
    '. ./.env; docker compose exec db pg_dump -h "$DB_HOST"; [ -z "$WEBHOOK" ] || curl "$WEBHOOK"',
  ],
  [
    'the example in place of a file that git ignores',
    USES_BOTH,
    { '.gitignore': '.env', '.env': 'NAME=a\nPASSWORD=real', 'sample.env': 'PASSWORD=example' },
    { 'env-files': { '../.env': '../sample.env' }, env: { NAME: 'TODO-value' } },
  ],
  ['nothing for a file that git has', USES_BOTH, { '.env': 'NAME=a\nPASSWORD=b', '.env.example': '' }, {}],
  [
    'a question for an env_file without an example, and none for an optional one',
    withDb({ env_file: ['db.env', { path: 'local.env', required: false }] }),
    { '.env.example': 'NAME=shop' },
    { 'env-files': { '../db.env': 'TODO-file' } },
  ],
  [
    'a question if Compose refuses the example',
    withDb({ env_file: '.env', ports: ['${PORT}:5432'] }),
    { '.env.example': 'PORT=your port' },
    { 'env-files': { '../.env': 'TODO-file' }, env: { PORT: 'TODO-value' } },
  ],
  [
    'the example of the file that the job gives to Compose',
    USES_BOTH,
    { '.env.live.dist': 'NAME=shop\nPASSWORD=example' },
    { 'env-files': { '../.env.live': '../.env.live.dist' }, env: '../.env.live' },
    DUMPS.replace('exec', '--env-file .env.live exec'),
  ],
  [
    'a test value for the file of a secret',
    { ...withDb({ secrets: ['db_password'] }), secrets: { db_password: { file: 'secrets/db' } } },
    {},
    { secrets: { db_password: { value: 'only-for-tests' } } },
  ],
  [
    'a question for each variable, whatever type Compose wants it to have',
    {
      name: '${PROJECT:?}',
      services: {
        db: { ...DB, ports: ['${PORT:?}:5432'], stop_grace_period: '${WAIT:?}', volumes: ['${DATA}:/data'] },
      },
    },
    {},
    { env: { PROJECT: 'TODO-value', PORT: 'TODO-value', WAIT: 'TODO-value', DATA: 'TODO-value' } },
  ],
])('proposes %s', async ([, compose, files, expected, script = DUMPS]) => {
  const { env, secrets, 'env-files': envFiles } = await inClone(script, compose, files);
  expect({ env, secrets, 'env-files': envFiles }).toEqual(expected);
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
