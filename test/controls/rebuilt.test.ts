// The checks of a TypeScript drill on a rebuilt swarm. Each drill runs them on a good restore, damages it, and runs them again.
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { expectFinding, hasFinding } from '../support/expected-finding.ts';
import { reasonsOf } from '../support/findings.ts';

const PASSWORD = 'lily-of-the-valley';
const POSTGRES = {
  service: {
    image: 'postgres:17',
    environment: {
      POSTGRES_USER: 'shop',
      POSTGRES_PASSWORD_FILE: '/run/secrets/password',
      PGPASSWORD: PASSWORD,
    },
    secrets: ['password'],
    volumes: ['db:/var/lib/postgresql/data'],
  },
  client: 'psql -h 127.0.0.1 -U shop -c',
  changePassword: "ALTER ROLE shop PASSWORD 'other'",
};
const MARIADB = {
  service: {
    image: 'mariadb:11.8',
    environment: {
      MARIADB_DATABASE: 'shop',
      MARIADB_USER: 'shop',
      MARIADB_PASSWORD: PASSWORD,
      MARIADB_ROOT_PASSWORD: 'crocus',
    },
    volumes: ['db:/var/lib/mysql'],
  },
  client: 'mariadb -h 127.0.0.1 -uroot -pcrocus shop -e',
  changePassword: "ALTER USER shop IDENTIFIED BY 'other'",
};
const TABLE = 'CREATE TABLE orders AS SELECT 1 AS id';

const composeFile = (db: object, web: object = {}): string =>
  stringify({
    services: {
      db,
      sessions: { image: 'valkey/valkey:8', volumes: ['keys:/data'] },
      web: {
        image: 'python:3.13-slim',
        command: 'sleep infinity',
        init: true,
        environment: { MODE: 'live' },
        ports: ['8080:8080'],
        secrets: ['password'],
        networks: ['default', 'front'],
        volumes: [
          './uploads:/uploads',
          './site:/site',
          './motd.txt:/motd.txt',
          'cache:/cache',
          'invoices:/invoices',
          '/etc/apt',
        ],
        ...web,
      },
    },
    networks: { front: {} },
    volumes: { db: {}, keys: {}, cache: {}, invoices: {} },
    secrets: { password: { file: './password.txt' }, other: { file: './other.txt' } },
  });
const DAMAGED_WEB = {
  environment: { MODE: 'test' },
  ports: [],
  networks: ['default'],
  secrets: [{ source: 'other', target: 'password' }],
};

const CASES = {
  'compose-methods': { read: 'composeProject', db: POSTGRES, deploy: undefined },
  'compose-runbook': { read: 'composeProject', db: MARIADB, deploy: 'docker compose -p shop -f FILE up -d' },
  'stack-runbook': { read: 'stack', db: POSTGRES, deploy: 'docker stack deploy --detach=false -c FILE shop' },
} as const;
type Name = keyof typeof CASES;

/** Deploys from another directory than the drill does, and lets the image create the accounts again. */
const runbookOf = (client: string, deploy: string): string => `set -e
cd /opt/shop
mkdir -p uploads && cp -a /srv/uploads/. uploads
docker run --rm -v shop_keys:/data -v /srv/keys:/backup python:3.13-slim cp -a /backup/. /data
${deploy.replace('FILE', 'shop.yml')}
until docker exec "$(docker ps -q -f name=shop.db)" ${client} '${TABLE}'; do sleep 1; done
`;

function drillOf(name: Name): string {
  const { read, db, deploy } = CASES[name];
  const place = `{ '/opt/shop': '../${name}', '/srv/uploads': kept.uploads, '/srv/keys': kept.keys }`;
  const restore = deploy
    ? `shop.runbook(swarm, { run: '../${name}/restore.sh', place: ${place} })`
    : `shop.restoreInto(swarm, { databases: { db: kept.db }, volumes: { './uploads': kept.uploads, keys: kept.keys } })`;
  return `import { ${read}, disasters, drill, methods, Swarm } from 'swarm-drill';

const shop = await ${read}({ shop: '../${name}/shop.yml' }, {
  mounts: { cache: { empty: 'rebuilt at start' }, ${deploy ? '' : "invoices: { empty: 'unused' }"} },
  write: { in: 'sessions', command: 'valkey-cli rpush records "$ID" && valkey-cli save' },
  read: { in: 'sessions', command: 'valkey-cli lrange records 0 -1' },
});

const damage = (app) => ({
  name: 'damage', required: true, covers: [], doesNotProve: '',
  async observe() {
    ${deploy ? `await shop.runbook(app.swarm, { run: '../${name}/damage.sh' });` : ''}
    await app.run('db', ${JSON.stringify(`${db.client} "${db.changePassword}"`)});
    await app.run('web', 'rm /uploads/tulip.jpg; touch /etc/apt/new; echo other | tee /site/css/main.css /motd.txt');
    await app.run('sessions', 'valkey-cli hset cart tulips 4; valkey-cli -n 2 del tags');
    return { compared: 1, differences: [] };
  },
});
const prefixed = (prefix, checks) => checks.map((check) => ({ ...check, name: prefix + check.name }));
const ofProject = (app, baseline) =>
  app.checks(baseline, { isRebuilt: false }).filter(({ name }) => baseline.projects && name === 'inventory matches');

export default drill('${name}', {
  topology: shop.topology,
  images: shop.images,
  objectives: {},
  async seed({ swarm }) {
    const app = await shop.deploy(swarm);
    await app.run('db', "${db.client} '${TABLE}'");
    await app.run('web', 'mkdir /uploads/tmp; echo a picture | tee /uploads/tulip.jpg /cache/thumbnail');
    const input = 'hset cart tulips 3\\nset visits 1\\nset session 1 ex 20\\nselect 2\\nsadd tags a b\\nxadd log * a b\\nzadd top 1 a\\n';
    await app.run('sessions', 'valkey-cli', { input });
    return app;
  },
  baseline: ({ seeded }) => seeded.contents({ './uploads': ['tmp'], keys: ['visits'] }),
  backup: async ({ vault, seeded }) => ({
    ${deploy ? '' : "db: await vault.keep(methods.postgresDump(), await seeded.database('db')),"}
    uploads: await vault.keep(methods.volumeArchive(), seeded.volume('./uploads')),
    keys: await vault.keep(methods.volumeArchive(), seeded.volume('keys')),
  }),
  drift: ({ write }) => write(1),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  async restore({ site, kept }) {
    const swarm = await Swarm.start(site, shop.topology);
    const app = await ${restore};
    await app.run('web', 'touch /uploads/tmp/new');
    await app.run('sessions', 'valkey-cli incr visits');
    return app;
  },
  verify: ({ restored, baseline }) => [
    ...restored.checks(baseline),
    ...prefixed('containers only: ', ofProject(restored, baseline)),
    damage(restored),
    ...prefixed('after deliberate damage, containers only: ', ofProject(restored, baseline)),
    ...prefixed('after deliberate damage: ', restored.checks(baseline)),
    ...prefixed('after deliberate damage, ignoring ports and mtime: ', restored.checks(baseline, { loses: ['published ports', 'mtime'] })),
  ],
});
`;
}

const changedField = (field: RegExp) => ({
  code: 'inventory-object-changed',
  params: { field: expect.stringMatching(field) },
});

describe.for(Object.keys(CASES) as Name[])('%s', (name) => {
  const { db, deploy } = CASES[name];
  let report: Report;
  const resultOf = (check: string) => report.checks.find((one) => one.name === check);
  const findingsOf = (check: string) => reasonsOf(resultOf(check));

  beforeAll(async () => {
    await using shop = await Shop.open();
    const files = {
      'shop.yml': composeFile(db.service),
      'password.txt': PASSWORD,
      'uploads/.gitkeep': '',
      'site/css/main.css': 'body {}',
      'motd.txt': 'welcome',
      'other.txt': 'other',
      ...(deploy && {
        'damaged.yml': composeFile(db.service, DAMAGED_WEB),
        'restore.sh': runbookOf(db.client, deploy),
        'damage.sh': deploy.replace('FILE', '/opt/shop/damaged.yml'),
      }),
    };
    for (const [file, text] of Object.entries(files)) await shop.write(`${name}/${file}`, text);
    const commit =
      'git init -q && git add . && git -c user.name=test -c user.email=test@example.com commit -qm shop';
    await execa('sh', ['-c', commit], { cwd: join(shop.path, name) });
    await shop.write('drills/rebuilt.drill.ts', drillOf(name));
    report = (await runDrills({ rebuilt: join(shop.path, 'drills/rebuilt.drill.ts') })).rebuilt;
    if (report.failure) throw new Error(report.reason);
  });

  test('passes every comparison after a good restore', () => {
    const good = report.checks.filter((check) => !/^after deliberate damage|^other data/.test(check.name));
    expect(good.filter(({ result }) => result !== 'pass')).toEqual([]);
  });

  test('is inconclusive about an empty volume until it is declared disposable', () => {
    const check = resultOf('other data');
    expect(check).toMatchObject({ result: 'unproven', required: deploy !== undefined });
    expect(check?.detail).toContain(
      deploy ? "mounts: { invoices: { empty: '<reason>' } }" : '"invoices" is disposable (unused)',
    );
  });

  test('does not cover the cluster identity, and shows no password', () => {
    expect(report.coverage.find(({ object }) => object === 'cluster identity')?.checkedBy).toEqual([]);
    expect(JSON.stringify(report)).not.toContain(PASSWORD);
  });

  if (name === 'compose-runbook')
    test('compares the containers also with `isRebuilt: false`', () => {
      expectFinding(
        findingsOf('after deliberate damage, containers only: inventory matches'),
        changedField(/\.Env$/),
      );
    });

  test.for(['after deliberate damage: ', 'after deliberate damage, ignoring ports and mtime: '])(
    '%sfinds each fault',
    (prefix) => {
      const faults = {
        'db: roles and grants match': {
          code: 'password-rejected',
          params: { account: expect.stringContaining('shop') },
        },
        './uploads: files match': { code: 'mount-not-restored', params: { names: ['tulip.jpg'] } },
        'web:/etc/apt: files match': { code: 'files-added', params: { names: ['new'] } },
        './site: files match': { code: 'files-changed', params: { names: ['css/main.css'] } },
        './motd.txt: files match': { code: 'files-changed', params: { names: ['the mounted file'] } },
      };
      for (const [check, fault] of Object.entries(faults)) expectFinding(findingsOf(prefix + check), fault);
      expect(findingsOf(`${prefix}sessions: keys match`)).toMatchObject([
        { code: 'rows-lost', params: { rows: 1 } },
        { code: 'rows-changed', params: { rows: 1 } },
      ]);
      const inventory = findingsOf(`${prefix}inventory matches`);
      if (deploy) {
        expectFinding(inventory, changedField(/\.Env$/));
        expectFinding(inventory, changedField(/\.Networks$/));
        expectFinding(findingsOf(`${prefix}mounted files match`), {
          code: 'mounted-file-changed',
          subject: '/run/secrets/password in web',
        });
      }
      const missesPort = hasFinding(inventory, {
        code: 'inventory-object-missing',
        subject: expect.stringMatching(/8080:8080\/tcp of web$/),
      });
      expect(missesPort).toBe(deploy !== undefined && !prefix.includes('ignoring'));
    },
  );
});
