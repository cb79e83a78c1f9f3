// A small shop with a database, a volume, a folder, a mounted file and a backup job, and its restic repository.
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { execa } from 'execa';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { POSTGRES_IMAGE } from '../../applications/gitea/image.ts';
import { PYTHON, WEB } from '../../compose/support/projects.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { initRestic } from '../../support/restic.ts';
import type { Hoster, NewMachine, Shell } from './machines.ts';

export const STORE_PASSWORD = 'lily-of-the-store-7';
export const DB_PASSWORD = 'tulip-of-the-db-5';
export const PICTURES = 60;

/** Writes down in /seen how many files it finds at each start. */
export const witness = (name: string) => ({
  image: PYTHON,
  init: true,
  command: ['sh', '-c', `ls /media | wc -l >>/seen/${name}; exec python3 -c "$$0"`, WEB],
  volumes: ['uploads:/media', '/mnt/seen:/seen'],
});

export const SERVICES = {
  db: {
    image: 'postgres:17',
    restart: 'always',
    environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: '${DB_PASSWORD}' },
    volumes: ['db:/var/lib/postgresql/data'],
  },
  web: {
    ...witness('web'),
    restart: 'always',
    depends_on: ['db', 'backup'],
    ports: ['127.0.0.2:8080:8080'],
    volumes: [
      ...witness('web').volumes,
      "./paid bill's:/bills",
      './key.txt:/key.txt',
      './web.conf:/web.conf:ro',
      '/sessions',
    ],
  },
  backup: witness('backup'),
};

export const DRILL = {
  compose: '../compose.yml',
  env: '../production.env',
  from: { restic: '/mnt/restic', env: '../backup.env' },
  images: '/mnt/shop.tar',
  'leave-out': { backup: 'it writes to the store' },
  restore: {
    db: { postgres: '/srv/shop.sql' },
    uploads: { files: '/srv/uploads', part: '10%' },
    "./paid bill's": { files: '/srv/bills' },
    './key.txt': { files: '/srv/key.txt' },
    '/mnt/seen': { empty: 'of the test' },
    'web:/sessions': { empty: 'people sign in again' },
  },
  expect: [
    { sql: 'select count(*) from orders', equals: 500 },
    { http: ':8080/1.bin' },
    { command: 'touch /seen/command', in: 'web' },
  ],
};

/** Backs up /mnt/production as /srv. */
export async function backUp({ shared }: Hoster, ...options: string[]): Promise<void> {
  const job =
    'mount --bind production /srv; restic --no-cache --repo restic backup "$@" /srv; chmod -R a+rX restic';
  await execa('unshare', ['--mount', 'sh', '-ec', job, 'sh', ...options], {
    cwd: shared,
    env: { RESTIC_PASSWORD: STORE_PASSWORD },
  });
}

/** Writes the project to /mnt/shop, with its images and its first backup. */
export async function writeShop(hoster: Hoster, bytesOfPicture = 10_000): Promise<void> {
  await hoster.addImages('shop.tar', [POSTGRES_IMAGE, { names: [PYTHON], base: toolsRecipe }]);
  await hoster.write({
    ...Object.fromEntries(
      Array.from({ length: PICTURES }, (_, index) => [
        `production/uploads/${index}.bin`,
        randomBytes(bytesOfPicture),
      ]),
    ),
    'production/bills/2026/first.txt': 'paid',
    'production/key.txt': 'of the backup',
    'production/shop.sql': dumpOfShop(),
    'seen/.keep': '',
    'shop/compose.yml': { services: SERVICES, volumes: { db: {}, uploads: {} } },
    'shop/web.conf': 'of the project',
    'shop/production.env': `DB_PASSWORD=${DB_PASSWORD}\n`,
    'shop/backup.env': `RESTIC_PASSWORD=${STORE_PASSWORD}\n`,
    'shop/drills/shop.drill.yml': DRILL,
  });
  await execa('ln', ['first.txt', 'linked.txt'], { cwd: join(hoster.shared, 'production/bills/2026') });
  await execa('chown', ['-R', '33:33', join(hoster.shared, 'production/uploads')]);
  await initRestic(join(hoster.shared, 'restic'), STORE_PASSWORD);
  await backUp(hoster);
}

export const RESTORE = 'cd /srv/shop; swarm-drill restore shop';
export const COMPOSE = `cd /srv/shop; DB_PASSWORD=${DB_PASSWORD} docker compose`;
export const UPLOADS = '/var/lib/docker/volumes/shop_uploads/_data';

/** Leaves only the images, and a fresh copy of the project. */
export const startOver = ({ root }: NewMachine): Promise<string> =>
  root.ok(`docker ps -aq | xargs -r docker rm --force --volumes >/dev/null
docker volume ls -q | xargs -r docker volume rm >/dev/null; docker network prune --force >/dev/null
rm -rf /var/lib/docker/swarm-drill /srv/shop /srv/shop.aside-* /mnt/seen/*; cp -r /mnt/shop /srv/shop; chown -R ann: /srv/shop`);

export const sql = (shell: Shell, query: string): Promise<string> =>
  shell.ok(`db() { docker exec "$(docker ps -q -f name=shop.db)" "$@"; }
for _ in $(seq 120); do db pg_isready -q -h 127.0.0.1 2>/dev/null && break; sleep 0.5; done
db psql -U shop -Atc "${query}"`);

/** @throws unless every row and file is as in the backup */
export async function requireShop({ root }: NewMachine): Promise<void> {
  await root.ok(`diff -r /mnt/production/uploads ${UPLOADS}; [ "$(stat -c %u ${UPLOADS} ${UPLOADS}/1.bin | uniq)" = 33 ]
diff -r /mnt/production/bills "/srv/shop/paid bill's"; cmp /mnt/production/key.txt /srv/shop/key.txt
[ "$(stat --format=%h /srv/shop/paid*s/2026/first.txt)" = 2 ]`);
  const rows = await sql(root, 'select count(*) from orders');
  if (rows !== '500') throw new Error(`expected 500 orders, got ${rows}`);
}

/** What people do with a running shop. */
export async function useShop({ root }: NewMachine): Promise<void> {
  await sql(root, 'insert into orders select max(id) + 1, now() from orders');
  await root.ok(
    `docker exec shop-web-1 sh -c 'for file in /media/new /bills/new /key.txt /sessions/ann; do echo newer >$file; done'`,
  );
}

/** Returns the number of orders, and the digest and owner of each file, as the services see them. */
export const stateOfShop = async ({ root }: NewMachine): Promise<string> =>
  `${await sql(root, 'select count(*) from orders')} ${await root.ok(
    `docker exec shop-web-1 find /media /bills /key.txt /sessions -printf '%p %U %m\\n' -type f -exec md5sum {} + | sort | md5sum`,
  )}`;
