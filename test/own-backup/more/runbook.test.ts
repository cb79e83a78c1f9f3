// The script that the shop's people follow when all is gone, rehearsed as it is; and what can be wrong with it.
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import { sha256 } from '../../../src/support/sha256.ts';
import { runDrills } from '../support/drills.ts';
import { Shop } from '../support/shop.ts';
import { expectVerdict } from '../../support/expected-finding.ts';
import { findingOf } from '../../support/findings.ts';
import { describeWorthless } from '../../../src/pipeline/verify/checks/wording/without-data.ts';

const IMAGE = 'registry.example.com/shop/pages:1';
/** Only the runbook starts it. */
const TAR = 'registry.example.com/ops/tar:1';

const PAGES = {
  services: {
    web: {
      image: IMAGE,
      command: ['python3', '-m', 'http.server', '8080', '--directory', '/data'],
      volumes: ['data:/data', './cache:/cache'],
      ports: ['8080:8080'],
      secrets: ['key'],
      deploy: { placement: { constraints: ['node.labels.web == yes'] } },
    },
  },
  volumes: { data: {} },
  secrets: { key: { external: true } },
};

const { deploy: _, secrets: __, ...web } = PAGES.services.web;
/** The same for `docker compose`, which has other rules for its files. */
const COMPOSE = {
  services: { web: { ...web, container_name: 'pages', restart: 'always', depends_on: {} } },
  volumes: PAGES.volumes,
};

const UNPACK = `docker run --rm -v pages_data:/data -v /srv/backup:/backup ${TAR} tar -xf /backup/pages.tar -C /data`;
const STEPS = {
  // Some scripts are followed a second time.
  secret: 'docker secret inspect key >/dev/null || docker secret create key /root/key',
  label: 'docker node update --label-add web=yes "$(hostname)"',
  folder: '[ ! -e /opt/pages/cache/live ] && mkdir -p /opt/pages/cache',
  data: UNPACK,
  deploy: 'docker stack deploy --detach=true -c /opt/pages/pages.yml pages',
};

/** Asks as people are asked, and stops at the first error. */
const script = (steps: Partial<typeof STEPS> = {}): string =>
  [
    '#!/bin/bash',
    'set -e',
    'read -rp "This replaces all pages. Go on? " sure',
    '[ "$sure" = yes ]',
    ...Object.values({ ...STEPS, ...steps }),
    '',
  ].join('\n');

/** In sh, for a project that runs already. It finds that beside itself, and is told the backup. */
const RUNNING = `#!/bin/sh
set -e
cd "$(dirname "$0")"
ls -l "$1"
for client in psql mariadb mysql sqlite3 git rclone jq make python; do "$client" --version; done
docker buildx version
docker compose exec -T web tar -xf - -C /data <"$1"
`;

/** A drill in TypeScript makes its own backup, and puts it where people look for it. */
const TYPED = `import { disasters, drill, methods, minutes, stack, Swarm } from 'swarm-drill';

const pages = await stack(
  { pages: '../deploy/pages.yml' },
  {
    images: '../images.tar',
    secrets: { key: { file: '../ops/key' } },
    mounts: { './cache': { empty: 'rebuilt' } },
  },
);

export default drill('people bring the pages back', {
  topology: pages.topology,
  images: pages.images,
  objectives: { rto: minutes(5), rpo: minutes(5) },
  async seed({ swarm }) {
    const app = await pages.deploy(swarm);
    await app.run('web', 'echo tulips >/data/index.html');
    return app;
  },
  baseline: ({ seeded }) => seeded.contents(),
  backup: async ({ vault, seeded }) => ({
    data: await vault.keep(methods.volumeArchive(), seeded.volume('data')),
  }),
  drift: ({ write }) => write(2),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  async restore({ site, kept: { data } }) {
    const swarm = await Swarm.start(site, pages.topology);
    return pages.runbook(swarm, {
      run: '../ops/typed.sh',
      place: { '/opt/pages': '../deploy', '/root/key': { file: '../ops/key' }, '/srv/backup/pages': data },
      pulls: ['${TAR}'],
      answers: ['yes'],
    });
  },
  verify: ({ restored, baseline }) => restored.checks(baseline),
});
`;

/** What a drill may never keep: a password of the script, a value that people bring along, and a row that a command prints. */
const SECRETS = ['lily-secret', 'tulip-key', 'anna@shop.example'];
const LEAKS = [
  'export PAGES_PASSWORD=lily-secret',
  'echo "Anna Smith,anna@shop.example,$(cat /root/key),$PAGES_PASSWORD"',
].join('\n');

const undo = new AsyncDisposableStack();
type Name = 'script' | 'careless' | 'hangs' | 'typed' | 'running';
let reports: Readonly<Record<Name, Report>>;
/** All files that the drills wrote. */
let written = '';

beforeAll(async () => {
  const shop = undo.use(await Shop.open());
  await shop.writeImages({ names: [IMAGE, TAR], base: toolsRecipe });
  await shop.write('deploy/pages.yml', stringify(PAGES));
  // What the stack of this machine has written, and no new manager has.
  await shop.write('deploy/cache/live', 'live');
  await shop.write('ops/key', 'tulip-key');
  await shop.write('srv/pages/index.html', 'all about tulips');
  await execa('tar', ['-cf', join(shop.data, 'pages.tar'), '-C', join(shop.data, 'pages'), '.']);
  await shop.write('deploy/compose.yml', stringify(COMPOSE));
  const files = {
    script: script(),
    // A later line brings the file that the tar needs.
    careless: script({
      data: [
        LEAKS,
        UNPACK.replace('/srv/backup:', '/srv/new:'),
        'mkdir -p /srv/new && cp /srv/backup/pages.tar /srv/new/',
      ].join('\n'),
    }).replace('set -e', ''),
    // Its node has no such label.
    hangs: script({ label: 'true', deploy: STEPS.deploy.replace('=true', '=false') }),
    typed: script({
      data: UNPACK.replace('/srv/backup:', '/srv/backup/pages:').replace(
        /tar -xf.*/,
        'cp -a /backup/. /data',
      ),
    }),
  };
  for (const [name, text] of Object.entries(files)) await shop.write(`ops/${name}.sh`, text);
  await shop.write('drills/typed.drill.ts', TYPED);
  await shop.write('deploy/running.sh', RUNNING);
  const drill = (name: string, { runbook, ...changes }: Partial<BackupDrillInput> = {}): Promise<string> =>
    shop.writeDrill(name, {
      stack: { pages: '../deploy/pages.yml' },
      from: { directory: '../srv' },
      restore: { '/srv/backup/pages.tar': { files: '/pages.tar' } },
      runbook: {
        run: `../ops/${name}.sh`,
        pulls: [TAR],
        answers: ['yes'],
        place: { '/opt/pages': '../deploy', '/root/key': { file: '../ops/key' } },
        ...runbook,
      },
      expect: [{ http: ':8080/', contains: 'tulips' }, { tcp: ':8080' }],
      ...changes,
    });
  reports = await runDrills(
    {
      script: await drill('script'),
      running: await drill('running', {
        stack: undefined,
        runbook: {
          run: '../deploy/running.sh',
          arguments: ['/srv/backup/*.tar'],
          'starts-empty': true,
        },
      }),
      careless: await drill('careless'),
      hangs: await drill('hangs', { rto: '20s' }),
      typed: join(shop.path, 'drills/typed.drill.ts'),
    },
    async (folder) => {
      const names = await readdir(folder, { recursive: true, withFileTypes: true });
      const all = names
        .filter((one) => one.isFile())
        .map((one) => readFile(join(one.parentPath, one.name), 'utf8'));
      written = (await Promise.all(all)).join('\n');
    },
  );
});
afterAll(() => undo.disposeAsync());

test('a script that asks brings the pages back, and the report has each of its lines', () => {
  expect(reports.script).toMatchObject({ verdict: 'recovered' });
  const [runbook] = reports.script.runbooks ?? [];
  expect(runbook).toMatchObject({ file: 'script.sh', exitCode: 0 });
  expect(runbook?.lines[5]).toMatchObject({ line: 6, text: STEPS.label, times: 1, exitCode: null });
  expect(JSON.stringify(reports.script)).not.toContain('tulip-key');
});

test('the recorded plan says which procedure was rehearsed', () => {
  const digest = reports.script.runbooks?.[0]?.digest;
  expect(written, 'it would confirm a guessed password').not.toContain(sha256(script()));
  const planned = new RegExp(`"runbook":\\{"file":"[^"]*script.sh","sha256":"${digest}"\\}`);
  expect(planned.test(written)).toBe(true);
});

test('a drill in TypeScript follows a runbook where it would restore', () => {
  expect(reports.typed).toMatchObject({ verdict: 'recovered' });
  expect(reports.typed.runbooks?.[0]).toMatchObject({ file: 'typed.sh', exitCode: 0 });
});

test('a script in sh gets its argument, services that run, and the programs of a manager', () => {
  expect(`${reports.running.verdict}: ${reports.running.reason}`).toMatch(/^recovered/);
  const [runbook] = reports.running.runbooks ?? [];
  expect(runbook?.programs).toEqual(expect.arrayContaining(['docker', 'psql', 'rclone']));
  expect(runbook?.lines[6]).toMatchObject({ line: 7, times: 1 });
});

test('what an empty server answers, too, is no proof', () => {
  const check = reports.script.checks.find(
    ({ name }) => name === 'the expectations depend on the restored data',
  );
  expect(check?.excluded.map(({ what }) => what)).toEqual([describeWorthless(':8080 accepts connections')]);
});

test('a line that fails while the script goes on is the reason, with what the tool says', () => {
  expectVerdict(reports.careless, 'not-recovered', {
    code: 'runbook-command-failed',
    params: {
      line: 10,
      command: expect.stringMatching(/^docker run /),
      exitCode: 2,
      error: expect.stringContaining('pages.tar: Cannot open'),
      continued: true,
    },
  });
});

test('nothing that the drills wrote has a password or a row', () => {
  expect(written.includes('PAGES_PASSWORD=…')).toBe(true);
  expect(SECRETS.filter((secret) => written.includes(secret))).toEqual([]);
});

test('a line that never ends is named, with the service that it waits for', () => {
  expectVerdict(reports.hangs, 'not-recovered', {
    code: 'runbook-hangs',
    params: { line: 9, command: expect.stringMatching(/^docker stack deploy --detach=false /) },
  });
  expect(reports.hangs.reason).toMatch(/web runs 0 of 1 tasks .*no suitable node/);
});

test('a runbook that works only the second time gets that remark', () => {
  expect(reports.careless.reason).toContain(findingOf(reports.careless, 'runbook-works-on-second-run').text);
});
