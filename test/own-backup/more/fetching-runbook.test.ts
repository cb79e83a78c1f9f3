// Runbooks that fetch the backup themselves, from a bucket or a host behind ssh, with the usual tools.
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import { expectFinding, expectVerdict } from '../../support/expected-finding.ts';
import { reasonsOf } from '../../support/findings.ts';
import { runDrills } from '../support/drills.ts';
import { daysAgo, Shop } from '../support/shop.ts';

const IMAGE = 'registry.example.com/shop/pages:1';
/** No drill names it. */
const OTHER = 'registry.example.com/ops/tar:2';
const COMPOSE = {
  services: {
    web: {
      image: IMAGE,
      command: ['python3', '-m', 'http.server', '8080', '--directory', '/data'],
      volumes: ['data:/data'],
      ports: ['8080:8080'],
    },
  },
  volumes: { data: {} },
};

const script = (lines: string): string => `#!/bin/bash
set -euo pipefail
export AWS_ACCESS_KEY_ID=reader AWS_SECRET_ACCESS_KEY=tulip-key RESTIC_PASSWORD=backup-secret BORG_PASSPHRASE=borg-secret
cd /opt/pages && docker compose create
data=/var/lib/docker/volumes/pages_data/_data
${lines.trim()}
docker compose up -d
`;

const BUCKETS = `
aws --region eu-central-1 s3 ls s3://shop-backups/nightly/ | grep "^${daysAgo(0.5).toISOString().slice(0, 10)}.*pages-1.tar"
aws --region eu-central-1 s3 cp s3://shop-backups/nightly/pages-1.tar - | tar -x -C $data
aws s3 cp /etc/hostname s3://shop-backups/before-restore
curl -fsS "$(aws s3 presign s3://shop-backups/before-restore)" | cmp - /etc/hostname
s3cmd get s3://shop-backups/nightly/pages-1.tar /tmp/s3cmd.tar
rclone copy --s3-env-auth --s3-provider Minio --s3-endpoint http://192.168.7.9:9000 :s3:mirror/pages /tmp/mirror
cmp /tmp/mirror/index.html $data/index.html
[ "$(curl -s -o /dev/null -w '%{http_code}' https://shop-backups.s3.amazonaws.com/nightly/pages-1.tar)" = 403 ] || exit 1
docker compose run --rm -T -e RESTIC_PASSWORD -e AWS_ACCESS_KEY_ID -e AWS_SECRET_ACCESS_KEY web restic -r s3:s3.amazonaws.com/shop-restic/a restore latest --target /tmp/r
docker service create --name fetch --restart-condition none --detach=false --mode replicated-job -e RESTIC_PASSWORD=$RESTIC_PASSWORD -e AWS_ACCESS_KEY_ID=a -e AWS_SECRET_ACCESS_KEY=b ${IMAGE} restic -r s3:s3.amazonaws.com/shop-restic/a check
docker service rm fetch`;

/** Follows `BUCKETS`, and compares with what that has fetched. */
const SSH = (data: string): string => `
newest=$(ssh backup@nas.example.com 'ls -t /volume1/nightly/*.tar | head -1')
scp "backup@nas.example.com:$newest" /tmp/pages.tar
cmp /tmp/pages.tar /tmp/s3cmd.tar
rsync -a -e 'ssh -p 2222' 10.0.5.7:mirror/ /tmp/synced
restic -r sftp:backup@nas.example.com:/volume1/restic restore latest --host node-1 --target /tmp/restic
[ "$(restic -r /srv/restic snapshots --json | jq length)" = 1 ] || exit 1
said=$(RESTIC_PASSWORD=old restic -r /srv/restic snapshots 2>&1 || true)
[[ $said = *'wrong password'* ]] || exit 1
mkdir -p /tmp/borg && (cd /tmp/borg && borg extract "ssh://u1@box.example.com:23/./borg::$(borg list --short --last 1 ssh://u1@box.example.com:23/./borg)")
for copy in /tmp/synced /tmp/restic${data}/pages /tmp/borg/pages; do cmp $copy/index.html $data/index.html; done
docker compose run --rm -T web ssh backup@nas.example.com ls /volume1/nightly`;

const UNKNOWN_TO_LAB = `
set +e
docker run --rm ${OTHER} true
set -e
scp backup@nas2:/volume1/nightly/pages-1.tar /tmp`;

const undo = new AsyncDisposableStack();
let reports: Readonly<Record<'fetching' | 'unknown' | 'damaged', Report>>;
let stores: { before: string[]; after: string[] };

beforeAll(async () => {
  const shop = undo.use(await Shop.open());
  await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
  await shop.write('deploy/compose.yml', stringify(COMPOSE));
  await shop.write('ops/borg.env', 'BORG_PASSPHRASE=borg-secret\n');
  const env = {
    BORG_PASSPHRASE: 'borg-secret',
    BORG_BASE_DIR: join(shop.path, 'borg-home'),
    BORG_REPO: join(shop.path, 'borg'),
  };
  await execa('borg', ['init', '--encryption', 'repokey'], { env });
  for (const [days, text] of [
    [1.3, 'all about lilies'],
    [0.3, 'all about tulips'],
  ] as const) {
    await shop.write('srv/pages/index.html', text);
    const tar = await execa('tar', ['-c', '-C', join(shop.data, 'pages'), '.'], { encoding: 'buffer' });
    await shop.write(`srv/tars/pages-${days < 1 ? 1 : 2}.tar`, Buffer.from(tar.stdout), daysAgo(days + 0.2));
    await shop.backUp({ at: daysAgo(days) });
    const time = daysAgo(days).toISOString().slice(0, 19);
    await execa('borg', ['create', '--timestamp', time, `::shop-${time}`, 'pages'], { env, cwd: shop.data });
  }
  await shop.backUp({ to: 'damaged' });
  // The pack with the contents of the files is the one that has no trees.
  const inDamaged = (...args: string[]) =>
    execa('restic', ['--no-cache', '-r', join(shop.path, 'damaged'), ...args], {
      env: { RESTIC_PASSWORD: 'backup-secret' },
    });
  const index = await inDamaged('cat', 'index', (await inDamaged('list', 'index')).stdout.trim());
  const { packs } = JSON.parse(index.stdout) as { packs: { id: string; blobs: { type: string }[] }[] };
  for (const { id, blobs } of packs)
    if (blobs[0]?.type === 'data')
      await shop.write(`damaged/data/${id.slice(0, 2)}/${id}`, Buffer.alloc(9000));

  const [pages, tars] = [join(shop.data, 'pages'), join(shop.data, 'tars')];
  const drill = async (
    name: string,
    lines: string,
    changes: Partial<BackupDrillInput>,
    packages: string[] = [],
  ) => {
    await shop.write(`ops/${name}.sh`, script(lines));
    return shop.writeDrill(name, {
      stack: undefined,
      runbook: { run: `../ops/${name}.sh`, place: { '/opt/pages': '../deploy' }, packages },
      expect: [{ http: ':8080/', contains: 'tulips' }],
      ...changes,
    });
  };
  const onNas = { restore: { 'backup@nas.example.com:/volume1/nightly': { files: tars } } };
  const local = { restore: { '/srv/restic': { repository: pages } } };
  const listStores = async () =>
    (
      await Promise.all(['backup', 'borg'].map((name) => readdir(join(shop.path, name), { recursive: true })))
    ).flat();
  const before = await listStores();
  reports = await runDrills({
    fetching: await drill(
      'fetching',
      BUCKETS + SSH(shop.data),
      {
        restore: {
          's3://shop-backups/nightly/': { files: `${tars}/pages-1.tar` },
          's3:http://192.168.7.9:9000/mirror/pages': { files: pages },
          's3:s3.amazonaws.com/shop-restic/a': { repository: pages },
          ...onNas.restore,
          ...local.restore,
          'ssh://10.0.5.7:2222/~/mirror': { files: pages },
          'sftp:backup@nas.example.com:/volume1/restic': { repository: pages },
          'ssh://u1@box.example.com:23/./borg': {
            repository: '/pages',
            from: { borg: '../borg', env: '../ops/borg.env' },
          },
        },
      },
      ['awscli', 's3cmd'],
    ),
    unknown: await drill('unknown', UNKNOWN_TO_LAB, onNas),
    damaged: await drill('damaged', '', {
      ...local,
      from: { restic: '../damaged', env: '../ops/backup.env' },
    }),
  });
  stores = { before, after: await listStores() };
});
afterAll(() => undo.disposeAsync());

const resultOf = ({ verdict, reason }: Report): string => `${verdict}: ${reason}`;

test('each tool finds the newest backup in its bucket or on its host, and a repository only with the real password', () => {
  expect(resultOf(reports.fetching)).toMatch(/^recovered/);
});

test('the report says that the keys were not tried, and what the copy has', () => {
  const text = JSON.stringify(reports.fetching);
  expect(text).toContain('/volume1/nightly: replaced by a lab server that accepts any key');
  expect(text).toMatch(/\/srv\/restic: is a copy with only snapshot \w{8}"/);
});

test('nothing is written to the real repositories', () => {
  expect(stores.after).toEqual(stores.before);
});

test('an image and a host that the drill does not name blame nobody', () => {
  const { advice } = expectVerdict(reports.unknown, 'inconclusive', {
    code: 'runbook-needs-image',
    params: { line: 7, image: OTHER },
  });
  expect(reports.unknown.failure?.hint).toContain(advice?.[0]);
  expectFinding(reasonsOf(reports.unknown), {
    is: 'doubt',
    code: 'runbook-needs-network',
    params: { line: 9, host: 'nas2', continued: false },
  });
});

test('a damaged pack is found when the repository is copied', () => {
  expect(resultOf(reports.damaged)).toMatch(/^not-recovered: .*restic repository/);
});
