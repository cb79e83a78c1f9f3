// Backups that can't bring the shop back, which shows in their store: the drill is `not-recovered`, and no node starts for it. The first
// line names what is missing as the shop's own files do, or is the tool's own error.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { swarmDrill } from '../../support/program.ts';
import { dumpOfShop } from '../support/dump.ts';
import { COMPOSE, daysAgo, Shop } from '../support/shop.ts';
import { runWithoutNodes } from '../support/without-nodes.ts';
import { needs } from '../../support/needs.ts';
import { describeTarget } from '../../../src/pipeline/locate/origins/wording.ts';

let shop: Shop;

const red = (reason: RegExp) => ({
  verdict: 'not-recovered',
  reason: expect.stringMatching(reason) as string,
});

describe('the store shows that', needs('restic'), () => {
  beforeAll(async () => {
    shop = await Shop.open();
    await shop.listImages();
    await shop.write('srv/dumps/shop-2.sql', dumpOfShop());
    await shop.write('srv/volumes/shop_uploads/_data/photo.jpg', 'photo');
    await shop.backUp();
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test('nothing is missing: the drill asks for nodes', async () => {
    expect(await runWithoutNodes(await shop.writeDrill('complete'))).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('the drill asked for a node') as string,
    });
  });

  test('nobody has said what brings back a mounted folder: nothing starts, and the lines to add are printed', async () => {
    await shop.write('deploy/conf/site.conf', 'live');
    const web = { image: 'web', volumes: ['./conf:/etc/web', 'uploads:/uploads'] };
    const services = { web };
    await shop.write('deploy/web.yml', stringify({ services, volumes: { uploads: {} } }));
    const { uploads } = shop.restoreAll;
    const stack = { shop: '../deploy/web.yml' };
    const { verdict, reason, failure } = await runWithoutNodes(
      await shop.writeDrill('open', { stack, restore: { uploads } }),
    );
    expect({ verdict, reason }).toEqual({
      verdict: 'inconclusive',
      reason: `there is no restore target for ${describeTarget({ name: './conf', services: ['web'] })}`,
    });
    expect(failure?.detail).toContain('\n  ./conf: { files: TODO-path }\n');
    // What the store lacks is the result, whatever else is open.
    const restore = { uploads: { files: '/nowhere' } };
    expect(await runWithoutNodes(await shop.writeDrill('lost', { stack, restore }))).toMatchObject(
      red(/^uploads: no \/nowhere in restic repository /),
    );
  });

  test('the uploads are missing in the snapshot', async () => {
    await execa('rm', ['-r', join(shop.data, 'volumes')]);
    await shop.backUp({ to: 'without-uploads' });
    await shop.write('srv/volumes/shop_uploads/_data/photo.jpg', 'photo');
    const from = { restic: '../without-uploads', env: '../ops/backup.env' };
    expect(await runWithoutNodes(await shop.writeDrill('uploads', { from }))).toMatchObject(
      red(/^uploads: no \S+\/shop_uploads\/_data in restic repository /),
    );
  });

  test('the uploads are an empty directory, as they are when a volume was not mounted', async () => {
    await execa('rm', [join(shop.data, 'volumes/shop_uploads/_data/photo.jpg')]);
    await shop.backUp({ to: 'not-mounted' });
    await shop.write('srv/volumes/shop_uploads/_data/photo.jpg', 'photo');
    const from = { restic: '../not-mounted', env: '../ops/backup.env' };
    expect(await runWithoutNodes(await shop.writeDrill('mounted', { from }))).toMatchObject(
      red(/^uploads: \S+\/shop_uploads\/_data is empty in snapshot /),
    );
  });

  test('the newest archive is empty, although the one before it is not', needs('GNU tar'), async () => {
    await execa('mkdir', ['-p', join(shop.path, 'archives')]);
    const archive = (date: Date): string =>
      join(shop.path, `archives/shop-${date.toISOString().slice(0, 10)}.tar.gz`);
    await execa('tar', ['-czf', archive(daysAgo(1)), '-C', shop.path, 'srv']);
    await execa('tar', ['-czf', archive(daysAgo(0)), '--files-from', '/dev/null']);
    const drill = await shop.writeDrill('archives', {
      from: { archives: '../archives' },
      restore: { db: { postgres: '/srv/dumps/shop-*.sql' } },
    });
    expect(await runWithoutNodes(drill)).toMatchObject(
      red(/^shop-\S+\.tar\.gz: contains no files \(backup source: archives in /),
    );
  });

  test('the snapshot is of another node', async () => {
    await shop.write('other/srv/app/cache', 'x');
    await execa(
      'restic',
      ['--no-cache', '--repo', join(shop.path, 'backup'), 'backup', '--host', 'node-2', 'other'],
      {
        cwd: shop.path,
        env: { RESTIC_PASSWORD: 'backup-secret' },
      },
    );
    const from = { restic: '../backup', env: '../ops/backup.env', host: 'node-2' };
    expect(await runWithoutNodes(await shop.writeDrill('other-node', { from }))).toMatchObject(
      red(/^(db|uploads): no \S+ of host node-2 in restic repository /),
    );
  });

  test('two nodes have a match: nothing starts, and both are listed', async () => {
    await shop.backUp({ to: 'two' });
    await shop.backUp({ to: 'two', host: 'node-2' });
    const from = { restic: '../two', env: '../ops/backup.env' };
    const { exitCode, stderr } = await swarmDrill(
      'run',
      await shop.writeDrill('two', { from }),
      '--no-check',
      '--reports',
      join(shop.path, 'reports'),
    );
    expect(exitCode).toBe(64);
    expect(stderr).toMatch(/from several hosts: node-\d \(.* UTC\), node-\d \(.* UTC\)/);
    expect(stderr).toContain('host: node-');
  });

  test('the only copy of a secret was in the lost swarm', async () => {
    const secrets = { db_password: { external: true } };
    await shop.write('deploy/external.yml', stringify({ ...COMPOSE, secrets }));
    const drill = await shop.writeDrill('secret', { stack: { shop: '../deploy/external.yml' } });
    expect(await runWithoutNodes(drill)).toMatchObject(
      red(/^secret db_password: declared as external, so only the production swarm has its value/),
    );
  });

  test('the password that was kept does not open the repository', async () => {
    await shop.write('ops/old.env', 'RESTIC_PASSWORD=last-year\n');
    const drill = await shop.writeDrill('password', { from: { restic: '../backup', env: '../ops/old.env' } });
    expect(await runWithoutNodes(drill)).toMatchObject(
      red(/^wrong password or no key found \(restic repository /),
    );
  });

  test('the newest dump has no bytes', async () => {
    await shop.write('srv/dumps/shop-3.sql', '');
    await shop.backUp({ to: 'no-bytes' });
    await execa('rm', [join(shop.data, 'dumps/shop-3.sql')]);
    const drill = await shop.writeDrill('no-bytes', {
      from: { restic: '../no-bytes', env: '../ops/backup.env' },
    });
    expect(await runWithoutNodes(drill)).toMatchObject(red(/^db: \S+\/shop-3\.sql is empty in snapshot /));
  });

  test('the dump is encrypted, and the drill names no key: `validate` says what to do', async () => {
    const identity = await generateIdentity();
    const encrypter = new Encrypter();
    encrypter.addRecipient(await identityToRecipient(identity));
    await mkdir(join(shop.path, 'sealed'));
    await writeFile(join(shop.path, 'sealed/shop-4.sql.age'), await encrypter.encrypt(dumpOfShop()));
    await shop.write('ops/age.key', identity);
    const restore = { db: { postgres: '/shop-*.sql.age' }, uploads: { empty: 'this is about the database' } };
    const validate = async (keys: { readonly key?: string }) =>
      swarmDrill(
        'validate',
        await shop.writeDrill('sealed', { from: { directory: '../sealed', ...keys }, restore }),
      );
    expect((await validate({})).stderr).toMatch(
      /\/shop-4\.sql\.age: is encrypted with age, but the drill file names no key to decrypt it \(backup source: directory .*\n.*Set `key`/,
    );
    expect((await validate({ key: '../ops/age.key' })).stdout).toMatch(
      /ok +restore\.db: \/shop-4\.sql\.age \(/,
    );
  });
});
