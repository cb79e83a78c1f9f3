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
const rabbitmq: ImageRecipe = {
  role: 'rabbitmq',
  registry: { base: 'debian:trixie-slim' },
  debian: { packages: ['rabbitmq-server'] },
};
const influxdb: ImageRecipe = {
  role: 'influxdb',
  registry: { base: 'debian:trixie-slim' },
  debian: { packages: ['influxdb', 'influxdb-client'] },
};

const SERVICES = {
  kv: {
    image: 'quay.io/coreos/etcd:v3.5.16',
    command: [
      'etcd',
      '--data-dir=/etcd-data',
      '--listen-client-urls=http://0.0.0.0:2379',
      '--advertise-client-urls=http://kv:2379',
    ],
    volumes: ['kv:/etcd-data'],
  },
  people: {
    image: 'osixia/openldap:1.5.0',
    command: ['sh', '-c', 'mkdir -p /run/slapd; exec slapd -d 0 -h ldap:///'],
    volumes: ['people:/var/lib/ldap'],
  },
  broker: {
    image: 'rabbitmq:4',
    command: ['rabbitmq-server'],
    init: true,
    volumes: ['broker:/var/lib/rabbitmq'],
  },
  metrics: {
    image: 'influxdb:1.8',
    command: ['influxd'],
    volumes: ['metrics:/var/lib/influxdb'],
  },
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

const DEFINITIONS = JSON.stringify({
  rabbit_version: '4.0.5',
  vhosts: [{ name: '/' }],
  queues: [{ name: 'orders', vhost: '/', durable: true, auto_delete: false, arguments: {} }],
});

const POINTS = `# DDL
CREATE DATABASE shop
# DML
# CONTEXT-DATABASE: shop
${Array.from({ length: 20 }, (_, n) => `orders value=${n} ${1_766_000_000 + n}`).join('\n')}
`;

const RESTORE = {
  kv: {
    load: '/etcd/snapshot.db',
    with: ['etcdutl', 'snapshot', 'restore', '$BACKUP', '--data-dir=/etcd-data'],
    stopped: true,
  },
  people: {
    load: '/people-*.ldif.gz',
    with: 'rm -f /var/lib/ldap/*.mdb; zcat | slapadd -q -n 1',
    stopped: true,
  },
  broker: { load: '/definitions.json', with: 'rabbitmqctl import_definitions "$BACKUP"' },
  metrics: { load: '/points-*.txt', with: 'influx -import -path=/dev/stdin -precision=s' },
};

const ENTRIES = {
  command: 'ldapsearch -x -LLL -b dc=nodomain "(sn=Example)" dn | grep -c ^dn',
  in: 'people',
  equals: 50,
};

/** Several files in a folder, which is in a nightly archive. */
const FOLDER = {
  from: { archives: '../archives' },
  restore: {
    people: {
      load: '/backup/ldif',
      with: 'rm -f /var/lib/ldap/*.mdb; cat "$BACKUP"/*.ldif | slapadd -q -n 1',
      stopped: true,
    },
  },
};

/** What people do wrong, and what goes wrong. */
const MISTAKES = {
  cut: { load: '/cut.ldif.gz', with: 'zcat 2>/dev/null | cat >/dev/null', stopped: true },
  pipe: {
    with: `sh -c "echo 'duplicate entry \\"Anna Smith\\" for password=very-secret' >&2; exit 4" | cat`,
    stopped: true,
  },
  hangs: { with: 'sleep 1d', stopped: true },
  typo: { with: 'slapad -n 1', stopped: true },
};

const EXPECT = [
  {
    command: ['etcdctl', 'get', '', '--prefix', '--count-only', '--write-out=fields'],
    in: 'kv',
    contains: '"Count" : 100',
  },
  ENTRIES,
  { command: 'rabbitmqctl -q list_queues name', in: 'broker', contains: 'orders' },
  {
    command: "influx -database shop -execute 'select count(value) from orders'",
    in: 'metrics',
    contains: ' 20',
  },
];

describe('a drill', needs('etcd'), () => {
  let shop: Shop;
  let reports: Readonly<Record<'stores' | 'known' | 'folder' | keyof typeof MISTAKES, Report>>;
  beforeAll(async () => {
    shop = await Shop.open();
    const volumes = { kv: {}, people: {}, broker: {}, metrics: {} };
    await shop.write('deploy/stores.yml', stringify({ services: SERVICES, volumes }));
    const bases = { kv: etcd, people: slapd, broker: rabbitmq, metrics: influxdb };
    await shop.writeImages(
      ...Object.entries(SERVICES).map(([name, { image }]) => ({
        names: [image],
        base: bases[name as keyof typeof bases],
      })),
    );
    const people = {
      ...SERVICES.people,
      entrypoint: ['sh', '-c', FIRST_START.replaceAll('$', '$$$$')],
      command: undefined,
      volumes: ['people:/var/lib/ldap', 'settings:/etc/ldap/slapd.d'],
    };
    const services = { kv: SERVICES.kv, people, metrics: SERVICES.metrics };
    await shop.write(
      'deploy/known.yml',
      stringify({ services, volumes: { kv: {}, people: {}, settings: {}, metrics: {} } }),
    );
    await cp(await makeBackups(influxdb, 'influxdb', { POINTS }), join(shop.path, 'backup/influxdb'), {
      recursive: true,
    });
    await shop.write('backup/definitions.json', DEFINITIONS);
    for (const day of ['20', '21']) await shop.write(`backup/points-2026-12-${day}.txt`, POINTS);
    await shop.write('backup/etcd/.keep', '');
    await snapshotOfEtcd(100, join(shop.path, 'backup/etcd/snapshot.db'));
    await shop.write('backup/people-2026-12-21.ldif.gz', gzipSync(LDIF));
    await shop.write('backup/cut.ldif.gz', gzipSync(LDIF).subarray(0, -100));
    await shop.write(
      'deploy/people.yml',
      stringify({ services: { people: SERVICES.people }, volumes: { people: {} } }),
    );
    await shop.write('ldif/1-base.ldif', LDIF.slice(0, LDIF.indexOf('dn: cn=')));
    await shop.write('ldif/2-people.ldif', LDIF.slice(LDIF.indexOf('dn: cn=')));
    await mkdir(join(shop.path, 'archives'));
    const archive = join(shop.path, 'archives/backup-2026-12-21T02-00-00.tar.gz');
    await execa('tar', ['-czf', archive, '-C', shop.path, '--transform=s,^,backup/,', 'ldif']);
    const drillOfPeople = (name: string, fields: object): Promise<string> =>
      shop.writeDrill(name, {
        stack: { shop: '../deploy/people.yml' },
        ...fields,
        expect: [ENTRIES],
        rto: '30s',
        rpo: '36500d',
      });
    const mistakes = Object.entries(MISTAKES).map(async ([name, entry]) => {
      const load = '/people-*.ldif.gz';
      const restore = { people: { load, ...entry } };
      return [name, await drillOfPeople(name, { from: { directory: '../backup' }, restore })] as const;
    });
    reports = await runDrills({
      stores: await shop.writeDrill('stores', {
        stack: { shop: '../deploy/stores.yml' },
        from: { directory: '../backup' },
        restore: RESTORE,
        expect: EXPECT,
        rpo: '36500d',
      }),
      known: await shop.writeDrill('known', {
        stack: { shop: '../deploy/known.yml' },
        from: { directory: '../backup' },
        restore: {
          kv: { load: RESTORE.kv.load },
          people: { load: RESTORE.people.load },
          metrics: { load: '/influxdb' },
        },
        expect: EXPECT.filter((one) => one.in !== 'broker'),
        rpo: '36500d',
      }),
      folder: await drillOfPeople('folder', FOLDER),
      ...(Object.fromEntries(await Promise.all(mistakes)) as Record<keyof typeof MISTAKES, string>),
    });
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test('restores four data stores with one line each, and counts what came back', () => {
    expect(reports.stores).toMatchObject({ verdict: 'recovered' });
    const counted = reports.stores.checks.filter(({ name }) =>
      name.endsWith('the restored database contains data'),
    );
    expect(counted).toMatchObject([
      { detail: '100 keys' },
      { detail: '51 entries' },
      { detail: '1 queues' },
      { reasons: [{ code: 'data-store-not-counted' }] },
    ]);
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

  test('restores three of them with the tools that swarm-drill knows', () => {
    expect(`${reports.known.verdict}: ${reports.known.reason}`).toMatch(/^recovered/);
  });

  test('restores a folder of an archive', () => {
    expect(reports.folder).toMatchObject({ verdict: 'recovered' });
  });

  test.for([
    ['cut', /cut\.ldif\.gz is damaged or truncated/],
    ['pipe', /^the restore command failed in service people: sh: duplicate entry … for password=…$/],
    ['hangs', /^the restore command `sleep` seems to hang: for 30\.0 s it read no input/],
  ] as const)('is not recovered, with the reason: %s', ([name, reason]) => {
    expect(reports[name]).toMatchObject({ verdict: 'not-recovered' });
    expect(reports[name].reason).toMatch(reason);
  });

  test('shows no row and no password that a tool prints', () => {
    expect(JSON.stringify(reports.pipe)).not.toMatch(/Anna|very-secret/);
  });

  test('with a program that the image does not have is inconclusive', () => {
    expect(reports.typo).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('calls a program that is not installed in the image') as string,
    });
  });
});
