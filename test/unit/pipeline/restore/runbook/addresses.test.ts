// Where a runbook fetches its backup: how addresses are read, and which of the lab's servers they lead to.
import { expect, test } from 'vitest';
import { parseAddress } from '../../../../../src/project/drill-file/address.ts';
import { findFetched, findPackages } from '../../../../../src/operations/init/fetched.ts';
import { findRunbookTargets } from '../../../../../src/pipeline/restore/runbook/runbook-targets.ts';
import { planRoutes } from '../../../../../src/pipeline/restore/runbook/servers/reach.ts';
import { choosePoints } from '../../../../../src/sources/copy.ts';
import type { RecoveryPoint } from '../../../../../src/sources/store.ts';

test.for([
  ['backup@NAS:/srv/shop', { kind: 'ssh', user: 'backup', host: 'nas', port: 22, path: '/srv/shop' }],
  ['nas:shop', { user: 'root', path: '/root/shop' }],
  ['me@nas:~/shop/', { path: '/home/me/shop/' }],
  ['sftp:me@nas:/restic', { host: 'nas', path: '/restic' }],
  ['sftp://me@nas:2222//restic', { port: 2222, path: '/restic' }],
  ['sftp://me@nas/restic', { path: '/home/me/restic' }],
  ['ssh://u1@10.0.0.5:23/./borg', { host: '10.0.0.5', port: 23, path: '/home/u1/borg' }],
  ['ssh://u1@box/srv/borg', { path: '/srv/borg' }],
  ['s3://shop', { kind: 'bucket', server: undefined, bucket: 'shop', path: '/' }],
  ['s3://shop/../../etc', { bucket: 'shop', path: '/etc' }],
  ['s3:s3.example.com/shop/a', { server: { host: 's3.example.com', port: 443, hasTls: true }, path: '/a' }],
  ['s3:http://minio:9000/shop', { server: { host: 'minio', port: 9000, hasTls: false } }],
] as const)('%s is read as its tool reads it', ([text, address]) => {
  expect(parseAddress(text)).toMatchObject(address);
});

test.for([
  'b2:shop:a',
  'rest:https://me:tulip@host/a',
  'https://host/a.tar',
  's3:http://localhost:9000/a',
  'a b:/c',
])('the lab says that it has no server for %s, without its password', (name) => {
  const drill = { restore: { [name]: { files: '/a' } }, from: { directory: '.' } };
  expect(() => findRunbookTargets(drill, [])).toThrow(
    /^(?!.*tulip).*the lab cannot simulate a backup server at (?:localhost|this address: only SSH and S3)/,
  );
});

test('only restic and borg have a repository', () => {
  const drill = { restore: { '/srv/restic': { repository: '/a' } }, from: { directory: '.' } };
  expect(() => findRunbookTargets(drill, [])).toThrow(
    'restore["/srv/restic"]: the field `repository` works only with a restic or borg backup',
  );
});

test('one host leads to two servers by its ports, and an address stays what it is', () => {
  const routes = [
    { host: 'nas', port: 2222, to: 'ssh:22' },
    { host: 'nas', port: 9000, to: 's3:80' },
    ...['a.example', 'b.example', '10.0.0.5'].map((host) => ({ host, port: 443, to: 's3:443' })),
  ];
  expect(planRoutes(routes)).toEqual({
    hosts: { nas: '198.18.0.1', 'a.example': '198.18.0.2', 'b.example': '198.18.0.2' },
    rules: [
      '198.18.0.1 2222 ssh:22',
      '198.18.0.1 9000 s3:80',
      '198.18.0.2 443 s3:443',
      '10.0.0.5 443 s3:443',
    ],
  });
});

test('a copy has the last backup of each job of that machine, and of no job that was given up', () => {
  const point = (name: string, hours: number, host = 'shop') =>
    ({
      name,
      host,
      series: name[0],
      evidence: [{ by: '', at: Date.now() - hours * 3_600_000 }],
    }) as unknown as RecoveryPoint;
  const all = [
    point('files-2', 6),
    point('files-1', 30),
    point('db-3', 1),
    point('db-2', 7),
    point('db-1', 31),
  ];
  const chosen = (name: string, isOlder: boolean) =>
    choosePoints([...all, point('old', 900), point('wiki', 2, 'other')], name, { isOlder }).map(
      (one) => one.name,
    );
  expect(chosen('files-2', false)).toEqual(['files-2', 'db-3']);
  expect(chosen('files-1', true)).toEqual(['db-1', 'files-1']);
});

test.for([
  ['B=s3://shop/db\naws s3 cp "$B/$(date +%F).sql" -', 's3://shop/db/', false],
  [
    'aws --endpoint-url https://s3.example s3 sync s3://shop/files /srv',
    's3:https://s3.example/shop/files',
    false,
  ],
  ['scp -P 23 me@nas:dumps/shop-*.sql /tmp', 'ssh://me@nas:23/./dumps/', false],
  ['rsync -az --delete "me@nas:/srv/uploads/" /srv/uploads', 'me@nas:/srv/uploads/', false],
  ["ssh -i /root/key me@nas 'cat /srv/shop.sql' | psql", 'me@nas:/srv/shop.sql', false],
  ['RESTIC_REPOSITORY=sftp:me@nas:/restic\nrestic restore latest', 'sftp:me@nas:/restic', true],
  ['R=/srv/restic\nrestic -v -r "$R" restore latest', '/srv/restic', true],
  ['borg extract --list ssh://u1@box:23/./borg::$1', 'ssh://u1@box:23/./borg', true],
] as const)('`init` finds the address in %s', ([script, address, isRepository]) => {
  expect(findFetched(script)).toEqual([{ address, isRepository }]);
});

test('`init` takes no volume, owner or container for a host', () => {
  expect(
    findFetched('docker cp db:/a /b\nrsync -a --chown=33:33 /a /b\n# scp me@nas:/a .\naws s3 ls s3://$B'),
  ).toEqual([]);
});

test('`init` finds the packages of programs that the manager lacks', () => {
  expect(findPackages('sudo aws s3 cp a - | pv | psql\ndocker exec db pigz -d a\necho a file here')).toEqual([
    'awscli',
    'pv',
  ]);
});
