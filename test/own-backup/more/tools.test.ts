// Data stores that have a tool of their own: one line in the drill runs it, in the service or before the service starts.
import { cp, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { makeBackups } from '../../stores/support/production.ts';
import { runDrills } from '../support/drills.ts';
import { Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';

/** As etcd's own image, it has no shell. */
const etcd: ImageRecipe = {
  role: 'etcd',
  registry: { base: 'debian:trixie-slim' },
  debian: {
    packages: ['etcd-server', 'etcd-client'],
    after: ['rm -f "$1"/bin/sh "$1"/bin/dash "$1"/bin/bash "$1"/usr/bin/env'],
  },
};
const slapd: ImageRecipe = {
  role: 'slapd',
  registry: { base: 'debian:trixie-slim' },
  debian: { packages: ['slapd', 'ldap-utils'] },
};
const influxdb: ImageRecipe = {
  role: 'influxdb',
  registry: { base: 'debian:trixie-slim' },
  debian: { packages: ['influxdb', 'influxdb-client'] },
};

const IMAGES = {
  etcd: 'quay.io/coreos/etcd:v3.5.16',
  slapd: 'osixia/openldap:1.5.0',
  influxdb: 'influxdb:1.8',
};

/** Saves a snapshot of a server that this machine runs for a moment. */
async function snapshotOfEtcd(keys: number, file: string): Promise<void> {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-etcd-'));
  const [client, peer] = ['http://127.0.0.1:23790', 'http://127.0.0.1:23800'];
  const server = execa(
    'etcd',
    [
      `--data-dir=${home}/data`,
      ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
      ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`],
      `--initial-cluster=default=${peer}`,
    ],
    { reject: false, stdio: 'ignore' },
  );
  const env = { ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: client };
  try {
    const put = Array.from({ length: keys }, (_, n) => `put /shop/${n} example-${n}`).join('\n');
    for (let attempt = 0; ; attempt++)
      try {
        await execa('etcdctl', ['txn'], {
          env,
          input: `\n${put.split('\n').slice(0, 100).join('\n')}\n\n\n`,
        });
        break;
      } catch (error) {
        if (attempt === 20) throw error;
        await new Promise((done) => setTimeout(done, 250));
      }
    await execa('etcdctl', ['snapshot', 'save', file], { env });
  } finally {
    server.kill();
    await server;
    await rm(home, { recursive: true });
  }
}

/** As the image of osixia: a script of the first start runs a server that then ends, and only after it is the configuration of use. */
const FIRST_START = `
mkdir -p /run/slapd /container/run/startup
echo 'slapd -h ldap:///; sleep 4; kill $(cat /run/slapd/slapd.pid); sleep 1; rm /var/lib/ldap/*.mdb; touch /etc/ldap/slapd.d/ready' >/container/run/startup/slapd
[ -e /etc/ldap/slapd.d/ready ] || sh /container/run/startup/slapd
exec slapd -d 0 -h ldap:///`;

const LDIF = `dn: dc=nodomain
objectClass: top
objectClass: dcObject
objectClass: organization
o: Shop
dc: nodomain

${Array.from(
  { length: 50 },
  (_, n) => `dn: cn=Person ${n},dc=nodomain
objectClass: person
cn: Person ${n}
sn: Example
`,
).join('\n')}`;

const POINTS = `# DDL
CREATE DATABASE shop
# DML
# CONTEXT-DATABASE: shop
${Array.from({ length: 20 }, (_, n) => `orders value=${n} ${1_766_000_000 + n}`).join('\n')}
`;

const ldapWith = (volume: string) => ({
  image: IMAGES.slapd,
  command: ['sh', '-c', 'mkdir -p /run/slapd; exec slapd -d 0 -h ldap:///'],
  volumes: [`${volume}:/var/lib/ldap`],
});
const influxWith = (volume: string) => ({
  image: IMAGES.influxdb,
  command: ['influxd'],
  volumes: [`${volume}:/var/lib/influxdb`],
});

const SERVICES = {
  kv: {
    image: IMAGES.etcd,
    command: [
      'etcd',
      '--data-dir=/etcd-data',
      '--listen-client-urls=http://0.0.0.0:2379',
      '--advertise-client-urls=http://kv:2379',
    ],
    volumes: ['kv:/etcd-data'],
  },
  people: {
    image: IMAGES.slapd,
    entrypoint: ['sh', '-c', FIRST_START.replaceAll('$', '$$$$')],
    volumes: ['people:/var/lib/ldap', 'settings:/etc/ldap/slapd.d'],
  },
  sensors: influxWith('sensors'),
  staff: ldapWith('staff'),
  guests: ldapWith('guests'),
  metrics: influxWith('metrics'),
};

/** swarm-drill knows the tools of the first three. */
const RESTORE = {
  kv: { load: '/etcd/snapshot.db' },
  people: { load: '/people-*.ldif.gz' },
  sensors: { load: '/influxdb' },
  staff: {
    load: '/staff-*.ldif.gz',
    with: 'rm -f /var/lib/ldap/*.mdb; zcat | slapadd -q -n 1',
    stopped: true,
  },
  // Several files in a folder, which is in a nightly archive.
  guests: {
    from: { archives: '../archives' },
    load: '/backup/ldif',
    with: 'rm -f /var/lib/ldap/*.mdb; cat "$BACKUP"/*.ldif | slapadd -q -n 1',
    stopped: true,
  },
  metrics: { load: '/points-*.txt', with: 'influx -import -path="$BACKUP" -precision=s' },
};

const entriesIn = (service: string) => ({
  command: 'ldapsearch -x -LLL -b dc=nodomain "(sn=Example)" dn | grep -c ^dn',
  in: service,
  equals: 50,
});

const pointsIn = (service: string) => ({
  command: "influx -database shop -execute 'select count(value) from orders'",
  in: service,
  contains: ' 20',
});

const EXPECT = [
  {
    command: ['etcdctl', 'get', '', '--prefix', '--count-only', '--write-out=fields'],
    in: 'kv',
    contains: '"Count" : 100',
  },
  ...['people', 'staff', 'guests'].map(entriesIn),
  ...['sensors', 'metrics'].map(pointsIn),
];

const FAILING_PIPE = `sh -c "echo 'duplicate entry \\"Anna Smith\\" for password=very-secret' >&2; exit 4" | cat`;

async function writeBackups(shop: Shop): Promise<void> {
  await cp(await makeBackups(influxdb, 'influxdb', { POINTS }), join(shop.path, 'backup/influxdb'), {
    recursive: true,
  });
  for (const day of ['20', '21']) await shop.write(`backup/points-2026-12-${day}.txt`, POINTS);
  await shop.write('backup/etcd/.keep', '');
  await snapshotOfEtcd(100, join(shop.path, 'backup/etcd/snapshot.db'));
  for (const name of ['people', 'staff'])
    await shop.write(`backup/${name}-2026-12-21.ldif.gz`, gzipSync(LDIF));
  await shop.write('ldif/1-base.ldif', LDIF.slice(0, LDIF.indexOf('dn: cn=')));
  await shop.write('ldif/2-people.ldif', LDIF.slice(LDIF.indexOf('dn: cn=')));
  await mkdir(join(shop.path, 'archives'));
  const archive = join(shop.path, 'archives/backup-2026-12-21T02-00-00.tar.gz');
  await execa('tar', ['-czf', archive, '-C', shop.path, '--transform=s,^,backup/,', 'ldif']);
}

describe('a drill', needs('etcd'), () => {
  let shop: Shop;
  let reports: Readonly<Record<'stores' | 'pipe' | 'hangs', Report>>;
  beforeAll(async () => {
    shop = await Shop.open();
    const volumes = Object.fromEntries([...Object.keys(SERVICES), 'settings'].map((name) => [name, {}]));
    await shop.write('deploy/stores.yml', stringify({ services: SERVICES, volumes }));
    await shop.write(
      'deploy/people.yml',
      stringify({ services: { people: ldapWith('people') }, volumes: { people: {} } }),
    );
    await shop.writeImages(
      { names: [IMAGES.etcd], base: etcd },
      { names: [IMAGES.slapd], base: slapd },
      { names: [IMAGES.influxdb], base: influxdb },
    );
    await writeBackups(shop);
    const common = { from: { directory: '../backup' }, rpo: '36500d' };
    const withCommand = (name: string, command: string): Promise<string> =>
      shop.writeDrill(name, {
        ...common,
        stack: { shop: '../deploy/people.yml' },
        restore: { people: { ...RESTORE.people, with: command, stopped: true } },
        expect: [entriesIn('people')],
        rto: '30s',
      });
    reports = await runDrills({
      stores: await shop.writeDrill('stores', {
        ...common,
        stack: { shop: '../deploy/stores.yml' },
        restore: RESTORE,
        expect: EXPECT,
      }),
      pipe: await withCommand('pipe', FAILING_PIPE),
      hangs: await withCommand('hangs', 'sleep 1d'),
    });
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test("restores each data store with one line: by a known tool, or by the user's command with a file or a folder", () => {
    expect(reports.stores.verdict, reports.stores.reason).toBe('recovered');
  });

  test('counts what came back', () => {
    const counted = reports.stores.checks.filter(({ kind }) => kind === 'store-has-data');
    const [entries, uncounted] = [
      { detail: '51 entries' },
      { reasons: [{ code: 'data-store-not-counted' }] },
    ];
    expect(Object.fromEntries(counted.map((check) => [check.subject, check]))).toMatchObject({
      kv: { detail: '100 keys' },
      people: entries,
      staff: entries,
      guests: entries,
      sensors: uncounted,
      metrics: uncounted,
    });
  });

  test('does not say that nothing is lost where nothing was counted', () => {
    const compared = reports.stores.checks.find(({ name }) =>
      name.startsWith('metrics: nothing is missing compared with earlier backups'),
    );
    expect(compared).toMatchObject({
      result: 'unproven',
      reasons: [{ code: 'only-size-compared' }],
    });
  });

  test.for([
    ['pipe', /^the restore command failed in service people: sh: duplicate entry … for password=…$/],
    ['hangs', /^the restore command `sleep` seems to hang: for 30\.0 s it read no input/],
  ] as const)('is not recovered, with the reason: %s', ([name, reason]) => {
    expect(reports[name]).toMatchObject({ verdict: 'not-recovered' });
    expect(reports[name].reason).toMatch(reason);
  });

  test('shows no row and no password that a tool prints', () => {
    expect(JSON.stringify(reports.pipe)).not.toMatch(/Anna|very-secret/);
  });
});
