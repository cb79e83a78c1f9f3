// Small projects that a test writes onto a new machine, with a directory as their backup.
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { quoteForShell } from '../../../src/support/program/shell.ts';
import { POSTGRES_IMAGE } from '../../applications/gitea/image.ts';
import { PYTHON } from '../../compose/support/projects.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import type { Hoster, ImageStore, NewMachine } from './machines.ts';

export const VOLUMES = '/var/lib/docker/volumes';
export const DB = {
  image: 'postgres:17',
  environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 'tulip-of-the-db-5' },
};
export const FILES = { files: '/files' };
export const DUMP = { postgres: '/shop.sql' };

/** Serves /media. */
export const webWith = (...volumes: string[]) => ({
  image: PYTHON,
  init: true,
  command: ['python3', '-B', '-m', 'http.server', '--directory', '/media', '8080'],
  volumes,
});

/** The same service with an image that the project builds from `WEB_SOURCE`. */
export const builtWebWith = (...volumes: string[]) => ({
  ...webWith(...volumes),
  image: 'shop-web',
  build: 'web',
});
export const WEB_SOURCE = { 'web/Dockerfile': `FROM ${PYTHON}\nCOPY version /\n`, 'web/version': '1' };

/** The containerd image store then deletes the image of the existing container. */
export const REBUILD = 'cd /srv/shop; date +%s%N >web/version; docker compose --progress quiet build web';

export const drillWith = (restore: object, more: object = {}) => ({
  compose: '../compose.yml',
  from: { directory: '/srv/backup' },
  restore,
  expect: [{ http: 'web:8080/1.txt' }],
  ...more,
});

export async function rentWithImages(hoster: Hoster, store?: ImageStore): Promise<NewMachine> {
  const [machine] = await Promise.all([
    hoster.rent('new', 10, store),
    hoster.addImages('shop.tar', [POSTGRES_IMAGE, { names: [PYTHON], base: toolsRecipe }]),
    hoster.write({
      'backup/shop.sql': dumpOfShop(),
      'backup/files/1.txt': 'picture one',
      'backup/files/2.txt': 'picture two',
    }),
  ]);
  await machine.root.ok('docker load --input /mnt/tools.tar; docker load --input /mnt/shop.tar');
  return machine;
}

/** Empties the machine, and writes the backup and these files. @param files by path below /srv/shop */
export async function layOut({ root }: NewMachine, files: Record<string, string | object>): Promise<void> {
  const writes = Object.entries(files).map(
    ([path, content]) =>
      `mkdir -p "$(dirname ${path})"; printf %s ${quoteForShell(typeof content === 'string' ? content : stringify(content))} >${path}`,
  );
  await root.ok(`while [ -n "$(docker ps -aq)" ]; do docker ps -aq | xargs -r docker rm --force --volumes >/dev/null || true; done
docker volume ls -q | xargs -r docker volume rm >/dev/null; docker network prune --force >/dev/null
awk '$2 ~ "^/srv/" { print $2 }' /proc/mounts | tac | xargs -r umount --lazy
rm -rf /var/lib/docker/swarm-drill /srv/*; cp -r /mnt/backup /srv; mkdir /srv/shop; cd /srv/shop
${writes.join('\n')}`);
}

/** If a node leaves while its tasks run, it can keep their overlay network. Compose then refuses to create `shop_default`. */
export async function leaveSwarm({ root }: NewMachine): Promise<void> {
  await root.ok(`trap 'docker swarm leave --force' EXIT
docker stack rm shop
timeout 120 sh -c 'while docker network inspect shop_default >/dev/null 2>&1; do sleep 0.2; done'`);
}
