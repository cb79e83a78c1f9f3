// A stack with every data store as people write it, its backups under the names of their nights, and the drill that `init` proposes.
import { cp, readdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { parse, stringify } from 'yaml';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { IN_THE_SAFE, daysAgo, Shop } from '../../own-backup/support/shop.ts';
import { writeImageArchive } from '../../support/image-archive.ts';
import { MAIN } from '../../support/program.ts';
import { makeBackups } from './production.ts';
import { IMAGES, SERVERS } from './servers.ts';

/** Of every store. It has what an address or a line of YAML would take for something else. */
export const PASSWORD = 'tulip:5@ecret/#x';
const SECRET = '/run/secrets/password';

export const SERVICES = {
  mongo: {
    image: 'mongo:8',
    environment: { MONGO_INITDB_ROOT_USERNAME: 'root', MONGO_INITDB_ROOT_PASSWORD_FILE: SECRET },
    secrets: ['password'],
    volumes: ['mongo:/data/db'],
  },
  minio: {
    image: 'minio/minio:latest',
    command: 'server /data',
    environment: { MINIO_ROOT_USER: 'shop-admin', MINIO_ROOT_PASSWORD_FILE: 'password' },
    secrets: ['password'],
    volumes: ['minio:/data'],
  },
  broker: { image: 'rabbitmq:4', hostname: 'broker', volumes: ['broker:/var/lib/rabbitmq'] },
  couchdb: {
    image: 'couchdb:3',
    environment: { COUCHDB_USER: 'admin', COUCHDB_PASSWORD: PASSWORD },
    volumes: ['couchdb:/opt/couchdb/data'],
  },
  etcd: {
    image: 'coreos/etcd:v3.4.16',
    command: 'etcd --name one --data-dir /etcd-data',
    volumes: ['etcd:/etcd-data'],
  },
  sessions: {
    image: 'redis:8',
    command: ['sh', '-c', `exec redis-server --requirepass "$$(cat ${SECRET})"`],
    secrets: ['password'],
    volumes: ['sessions:/data'],
  },
  mysql: {
    image: 'mysql:9',
    environment: { MYSQL_ROOT_PASSWORD_FILE: SECRET, MYSQL_DATABASE: 'blog' },
    secrets: ['password'],
    volumes: ['mysql:/var/lib/mysql'],
  },
  postgres: {
    image: 'postgres:18',
    environment: { POSTGRES_PASSWORD_FILE: SECRET, POSTGRES_DB: 'crm' },
    secrets: ['password'],
    volumes: ['postgres:/var/lib/postgresql'],
  },
};

type Services = Readonly<Record<string, { readonly volumes: readonly string[] } & Record<string, unknown>>>;

export const backupsOfStores = (): Promise<string> => makeBackups(SERVERS, 'stores');

/** Always with all images: a lab is made for each set of them. */
export async function openProject(): Promise<Shop> {
  const shop = await Shop.open();
  await shop.write('deploy/password', PASSWORD);
  const images = Object.values(IMAGES);
  const archive = await cached(`test-images/stores@${keyOf(images)}`, (path) =>
    writeImageArchive(images, path),
  );
  await symlink(archive, join(shop.path, 'images.tar'));
  return shop;
}

export function writeStack(shop: Shop, name: string, services: Services): Promise<void> {
  const names = Object.values(services).flatMap(({ volumes }) =>
    volumes.map((one) => one.split(':')[0] ?? ''),
  );
  const volumes = Object.fromEntries(names.filter((one) => !one.startsWith('.')).map((one) => [one, {}]));
  const secrets = { password: { file: './password' } };
  return shop.write(`deploy/${name}.yml`, stringify({ services, volumes, secrets }));
}

/** Copies what is in a folder, each with the day in its name, as a nightly job would have written it. */
export async function storeNight(shop: Shop, from: string, to: string, days: number): Promise<void> {
  const at = daysAgo(days);
  for (const name of await readdir(from)) {
    const path = join(shop.path, to, name.replace(/(?=\.|$)/, `-${at.toISOString().slice(0, 10)}`));
    await cp(join(from, name), path, { recursive: true });
    await execa('find', [path, '-exec', 'touch', `--date=${at.toISOString()}`, '{}', '+']);
  }
}

/** Has `init` write the drill of a stack, and adds only the images. */
export async function initDrill(shop: Shop, name: string, backup: string, changes: object = {}) {
  await shop.write('drills/.keep', '');
  const args = [
    'init',
    `deploy/${name}.yml`,
    '--stack',
    '--name',
    name,
    '--from',
    `directory:${backup}`,
    '--force',
  ];
  await execa(process.execPath, [MAIN, ...args], { cwd: shop.path });
  const file = join(shop.path, `drills/${name}.drill.yml`);
  const text = await readFile(file, 'utf8');
  const fields = parse(text) as Record<string, unknown>;
  await shop.write(
    `drills/${name}.drill.yml`,
    stringify({ ...fields, images: '../images.tar', copies: IN_THE_SAFE, ...changes }),
  );
  return { file, text, fields };
}

export const outcome = ({ verdict, reason }: Report): string => `${verdict}: ${reason}`;

/** What the checks of one entry have seen. */
export const saidOf = ({ checks }: Report, name: string): string =>
  JSON.stringify(checks.filter((check) => check.name.startsWith(`${name}: `)));
