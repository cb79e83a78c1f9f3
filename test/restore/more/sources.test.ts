// Real restores from the other kinds of stores, from backups of a database's files, and with the packed package.
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { BARMAN } from '../../../src/databases/postgres/physical/barman.ts';
import { localReference } from '../../../src/lab/image/images.ts';
import { mariadbImage } from '../../../src/lab/image/recipes.ts';
import { makeBackups, WITH_TOOLS } from '../../stores/support/production.ts';
import { folderOf } from '../../support/conda-forge.ts';
import { InstalledPackage } from '../../support/installed-package.ts';
import { needs } from '../../support/needs.ts';
import { Hoster, type NewMachine, type Shell } from '../support/machines.ts';
import {
  DRILL,
  requireShop,
  RESTORE,
  startOver,
  STORE_PASSWORD,
  UPLOADS,
  writeShop,
} from '../support/shop.ts';

const LOGINS = `RESTIC_PASSWORD=${STORE_PASSWORD}
BORG_PASSPHRASE=${STORE_PASSWORD}
AWS_ACCESS_KEY_ID=minioadmin
AWS_SECRET_ACCESS_KEY=minioadmin
`;
const S3 = 'http://127.0.0.1:9000';

const JOBS = `set -a; . /mnt/shop/backup.env; mkdir /mnt/old /mnt/tars; cd /mnt/old; cp -a ../production srv
borg init --encryption repokey /mnt/borg; borg create /mnt/borg::night srv; chmod -R a+rX /mnt/borg
tar -czf "/mnt/tars/shop-$(date +%F).tar.gz" srv`;

const UPLOAD = `set -a; . /mnt/shop/backup.env; setsid /mnt/minio server /srv/minio >/dev/null 2>&1 </dev/null &
curl --silent --fail --retry 60 --retry-delay 1 --retry-all-errors ${S3}/minio/health/cluster
rclone copy --s3-provider Minio --s3-env-auth --s3-endpoint ${S3} /mnt/restic :s3:backups/restic`;

const POSTGRES = {
  image: 'postgres:17',
  environment: { POSTGRES_PASSWORD: 'tulip-secret-5', POSTGRES_DB: 'shop' },
  volumes: ['db:/var/lib/postgresql/data'],
};
const MARIADB = {
  image: 'mariadb:11.8',
  environment: { MARIADB_ROOT_PASSWORD: 'tulip-secret-5', MARIADB_DATABASE: 'shop' },
  volumes: ['db:/var/lib/mysql'],
};

describe('a real restore', needs('root', 'restic'), () => {
  let hoster: Hoster;
  let machine: NewMachine;

  const write = (name: string, content: object) =>
    machine.ann.ok(`cat >/srv/shop/${name} <<'END'\n${JSON.stringify(content)}\nEND`);

  const writeDrill = (store: object) =>
    write('drills/shop.drill.yml', { ...DRILL, from: { ...store, env: '../backup.env' } });

  async function expectShopFrom(store: object, shell: Shell): Promise<void> {
    await writeDrill(store);
    expect(await shell.ok(`${RESTORE} --yes`)).toContain('Restored: the data is back');
    await requireShop(machine);
  }

  beforeAll(async () => {
    hoster = await Hoster.open();
    [machine] = await Promise.all([hoster.rent('new', 10), writeShop(hoster)]);
    await hoster.write({ 'shop/backup.env': LOGINS });
    await machine.root.ok(`docker load --input /mnt/tools.tar; docker load --input /mnt/shop.tar\n${JOBS}`);
  });
  beforeEach(() => startOver(machine));
  afterAll(() => hoster[Symbol.asyncDispose]());

  test.for([{ borg: 'ssh://root@localhost/mnt/borg' }, { restic: 'sftp:root@localhost:/mnt/restic' }])(
    'brings every row and file from %j, without root',
    (store) => expectShopFrom(store, machine.ann),
  );

  test('brings them from a tar with an installed package, and sets data aside', async () => {
    await using installed = await InstalledPackage.create();
    await hoster.link(installed.home, 'installed');
    await writeDrill({ archives: '/mnt/tars' });
    const said = await machine.root.ok(`docker volume create shop_uploads; echo mine >${UPLOADS}/mine
cd /srv/shop; /mnt/node /mnt/installed/node_modules/.bin/swarm-drill restore shop --yes --set-aside`);
    expect(said).toContain('Restored: the data is back');
    expect(said).toContain('This data was set aside');
    await requireShop(machine);
  });

  test('brings them from restic in a bucket', async (context) => {
    await hoster.link(join(await folderOf(context, 'minio-server', '2025'), 'minio'), 'minio');
    await machine.root.ok(UPLOAD);
    await expectShopFrom({ restic: `s3:${S3}/backups/restic` }, machine.root);
  });

  describe('of the files of a database', () => {
    beforeAll(async () => {
      const helpers = [BARMAN].flatMap(({ helper }) => helper ?? []);
      await hoster.addImages('physical.tar', [
        { names: [MARIADB.image], base: mariadbImage },
        ...helpers.map((base) => ({ names: [localReference(base)], base })),
      ]);
      await hoster.link(await makeBackups(WITH_TOOLS, 'postgres', { ROWS: '2000' }), 'physical/postgres');
      await hoster.link(await makeBackups(mariadbImage, 'mariadb'), 'physical/mariadb');
      await machine.root.ok(
        'docker load --input /mnt/physical.tar; cp -r /mnt/physical /srv; chown -R ann: /srv/physical',
      );
    });

    test.for([
      [{ barman: '/postgres/barman/db' }, POSTGRES, '2,004 rows'],
      [{ 'mariadb-backup': '/mariadb/streams' }, MARIADB, '5,003 rows'],
    ] as const)('brings back the newest change with %j, without root', async ([entry, db, rows]) => {
      await write('compose.yml', { services: { db }, volumes: { db: {} } });
      await write('drills/shop.drill.yml', {
        compose: '../compose.yml',
        from: { directory: '/srv/physical' },
        restore: { db: entry },
        expect: [{ sql: 'select count(*) from late', 'at-least': 3 }],
      });
      expect(await machine.ann.ok(`${RESTORE} --yes --replace-production`)).toContain(rows);
      expect(await machine.ann.ok('docker volume ls -q')).toBe('shop_db');
    });
  });
});
