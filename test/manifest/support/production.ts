// A production host with every kind of container and mount that a manifest has to tell apart.
import { join } from 'node:path';
import { execa } from 'execa';
import { seconds } from '../../../src/support/clock.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { POSTGRES_IMAGE } from '../../applications/gitea/image.ts';
import type { Hoster, NewMachine } from '../../restore/support/machines.ts';
import { DB, VOLUMES } from '../../restore/support/small-project.ts';

export const UPLOADS = `${VOLUMES}/shop_uploads/_data`;
export const PSQL = `docker exec --env PGPASSWORD=${DB.environment.POSTGRES_PASSWORD} shop-db-1 psql -h 127.0.0.1 -U shop -Atq`;

const idle = (image: string, ...volumes: readonly (string | object)[]) => ({
  image,
  command: ['/busybox', 'sleep', '3600'],
  network_mode: 'none',
  volumes,
});

const SHOP = {
  services: {
    db: { ...DB, network_mode: 'none', volumes: ['db:/var/lib/postgresql/data'] },
    web: {
      ...idle(
        'busybox',
        ...['uploads:/uploads', '/cache', './motd:/motd', '/srv/dumps:/dumps', './static:/static:ro'],
        ...['/:/host', '/proc:/host-proc', '/var/lib/docker/volumes:/volumes', './pipe:/pipe'],
        { type: 'volume', source: 'shared', target: '/part', volume: { subpath: 'web' } },
      ),
      environment: { LOGIN_FILE: '/uploads/login' },
    },
    stopped: idle('distroless', 'archive:/archive'),
  },
  volumes: {
    db: {},
    uploads: {},
    shared: { external: true },
    archive: { driver_opts: { type: 'none', o: 'bind', device: '/srv/archive' } },
  },
};

/** Both images have BusyBox at /busybox, but only one has a shell and other programs. */
const SET_UP = String.raw`mkdir -p /srv/{image/bin,shop/static,dumps,archive,tiny/sub}
cd /srv/image; cp /mnt/busybox .; { ldd busybox || true; } | grep -o '/[^ ]*' | xargs -r cp --parents -t .
tar c . | docker import - distroless
chroot . /busybox --list | xargs -I NAME ln -s /busybox bin/NAME
tar c . | docker import - busybox
cd /srv/shop; cp /mnt/shop.yml compose.yml; echo hello >motd; mkfifo pipe; echo old >/srv/archive/2020.txt
echo dump >/srv/dumps/shop.sql; chown ann /srv/dumps
docker volume create shared; mkdir ${VOLUMES}/shared/_data/{web,other}; echo part >${VOLUMES}/shared/_data/web/part.txt
docker compose up --detach; docker compose kill stopped
docker compose run -T --volume one-off:/one-off stopped /busybox true
docker create --volume loose:/loose busybox true
cd ${UPLOADS}; mkdir -m 700 private; echo picture >private/1.jpg; echo a >$'line\nbreak'; echo b >$'latin\xe9'
echo tulip >login; echo tulip >signing.key; echo DB=x >.env; cp /mnt/notes private/state; ln -s /etc link; chown -R 33 .
cd /srv/tiny; echo one >sub/one; ln sub/one two; chown 33 two; cp /mnt/notes state; ln -s two link; head -c 9 /dev/zero >unused.key
docker compose --project-name tiny --file /mnt/tiny.yml up --detach
find ${UPLOADS} /srv/{shop,archive,dumps,tiny} ${VOLUMES}/shared -exec touch --no-dereference --date @1700000000 {} +`;

export async function rentWithPostgres(hoster: Hoster): Promise<NewMachine> {
  const [machine] = await Promise.all([
    hoster.rent('web-1', 10),
    hoster.addImages('postgres.tar', [POSTGRES_IMAGE]),
  ]);
  await machine.root.ok('docker load --input /mnt/postgres.tar');
  return machine;
}

/** Waits until the script succeeds. */
export const until = ({ root }: NewMachine, script: string): Promise<string> =>
  waitUntil(script, async () => ({ done: await root.ok(script) }), { limit: seconds(120) });

export async function startProduction(hoster: Hoster): Promise<NewMachine> {
  const machine = await rentWithPostgres(hoster);
  await hoster.link((await execa('sh', ['-c', 'command -v busybox'])).stdout, 'busybox');
  await execa('sqlite3', [
    join(hoster.shared, 'notes'),
    'create table notes (n); insert into notes values (1), (2)',
  ]);
  await hoster.write({
    'shop.yml': SHOP,
    'tiny.yml': { services: { app: idle('distroless', '/srv/tiny:/data') } },
    'stack.yml': {
      services: {
        front_end: {
          ...idle('busybox', 'pages:/pages', '/scratch'),
          network_mode: undefined,
          networks: ['host'],
          deploy: { replicas: 2, restart_policy: { delay: '1s' } },
        },
      },
      networks: { host: { external: true } },
      volumes: { pages: {} },
    },
  });
  await machine.root.ok(SET_UP);
  await until(machine, `${PSQL} -c 'create table orders as select generate_series(1, 300) id'`);
  return machine;
}
