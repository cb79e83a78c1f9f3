// Jobs as production starts them: with the drill's variables, from cron, in a loop, and with pings to a monitor.
import { copyFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { unpackPackage } from '../support/debian-package.ts';
import { createJobProject } from '../support/job-project.ts';
import { needs } from '../support/needs.ts';
import { MAIN } from '../support/program.ts';

const { home, write } = await createJobProject();
const SECRET = '5f1e8a52-0c1b-4f55';
const image = { image: 'python:3.13-slim', init: true };
const SAVE = 'tar -cf "/backups/$(date +%F).tar" -C "${FROM:?}" .';

const sidecar = (command: readonly string[], more: object = {}) => ({
  ...image,
  command,
  environment: { FROM: '/data' },
  volumes: ['data:/data:ro', '/mnt/nas:/backups', './cron:/usr/sbin/cron:ro', './save.sh:/save.sh:ro'],
  ...more,
});
const withCron = (before: string, job = 'sh /save.sh') =>
  sidecar([
    'sh',
    '-ec',
    `${before}; mkdir -p /etc/cron.d /var/spool/cron/crontabs; echo '0 3 * * * root ${job} >>/var/log/save.log 2>&1' >/etc/cron.d/save; cron -f`,
  ]);
const loop = (round: string) => sidecar(['sh', '-ec', `while :; do sleep 0.1; ${round}; sleep 24h; done`]);

/** As Debian's wget, it reads no variable. */
const PING = `import ssl, urllib.request as web; web.urlopen("https://monitor.example/", context=ssl.create_default_context(cafile="/etc/ssl/certs/ca-certificates.crt"))`;

const CRON = { backup: { in: 'backup', cron: '/save.sh' }, nights: 1 };
const DRILLS = {
  host: [
    'compose',
    undefined,
    {
      backup: { run: '../host.sh' },
      env: { SHOP: 'made-up' },
      pings: ['monitor.example', 'kuma.example:3001'],
    },
  ],
  'host-without-pings': [
    'compose',
    undefined,
    { backup: { run: '../host.sh' }, env: { SHOP: 'made-up' }, nights: 1 },
  ],
  loop: [
    'stack',
    loop(`sh /save.sh; python3 -c '${PING}'; sleep 61`),
    { backup: { in: 'backup' }, pings: ['monitor.example'], disaster: ['total-loss', 'noticed-late'] },
  ],
  'loop-that-fails': [
    'compose',
    { ...loop('sh /save.sh; test ! -e /data/order || cat /missing'), restart: 'always' },
    { backup: { in: 'backup' } },
  ],
  'weekly-loop': [
    'compose',
    loop('[ -n "$$(find /backups -type f -mtime -6)" ] || sh /save.sh'),
    { backup: { in: 'backup' }, nights: 1 },
  ],
  'loop-that-installs': [
    'compose',
    sidecar(['sh', '-c', 'apt-get install -y zip; while :; do zip -r /backups/all /data; sleep 1d; done']),
    { backup: { in: 'backup' } },
  ],
  cron: ['compose', withCron('printenv >/etc/environment'), CRON],
  'cron-without-variables': ['stack', withCron('true'), CRON],
  'cron-that-hides-its-error': [
    'compose',
    withCron('echo old error >/var/log/save.log', 'sh -c "FROM=/nowhere sh /save.sh; true"'),
    CRON,
  ],
  'cron-with-dotted-script': [
    'compose',
    withCron('true', 'run-parts /etc/cron.daily'),
    { backup: { in: 'backup', cron: '/etc/cron.daily', command: '/etc/cron.daily/save.sh' }, nights: 1 },
  ],
} as const;

describe('a job', needs('root', 'apt-get'), () => {
  const reports = {} as Record<keyof typeof DRILLS, Report>;
  let printed: string;

  beforeAll(async () => {
    await copyFile(
      join(await unpackPackage('cron', join(home, 'drills')), 'usr/sbin/cron'),
      join(home, 'cron'),
    );
    await execa('sh', ['-c', 'rm -r cron-*'], { cwd: join(home, 'drills') });
    await write('save.sh', SAVE);
    await write(
      'host.sh',
      `#!/bin/bash
set -eu
swarm-drill manifest --output /mnt/nas/manifest.json.gz
curl -fsS https://monitor.example/${SECRET}/start
docker compose -f host.yml exec -T web tar -c -C /data . >"/mnt/nas/$(date +%F).tar"
curl -fsS --data-raw done "http://kuma.example:3001/api/push/${SECRET}?status=up"
`,
    );
    for (const [name, [kind, backup, fields]] of Object.entries(DRILLS)) {
      const environment = backup ? {} : { SHOP: '${SHOP:?set it in .env}' };
      const web = { ...image, command: 'sleep infinity', environment, volumes: ['data:/data'] };
      await write(`${name}.yml`, {
        services: { web, ...(backup && { backup }) },
        volumes: { data: {} },
      });
      await write(`drills/${name}.drill.yml`, {
        [kind]: { shop: `../${name}.yml` },
        seed: [{ in: 'web', command: 'echo 1 >/data/order' }],
        from: { directory: '/mnt/nas' },
        restore: { data: { files: '/*.tar/' } },
        ...fields,
      });
    }
    printed = (
      await execa(process.execPath, [MAIN, 'run', '--jobs', '2'], { cwd: home, reject: false, all: true })
    ).all;
    expect(printed).toContain('report:');
    for (const name of Object.keys(DRILLS) as (keyof typeof DRILLS)[])
      reports[name] = JSON.parse(
        await readFile(join(home, 'reports/latest', name, 'report.json'), 'utf8'),
      ) as Report;
  });

  test.for([
    ['host', 'recovered', ''],
    ['host-without-pings', 'inconclusive', 'the lab cannot reach monitor.example'],
    ['loop', 'recovered', ''],
    ['loop-that-fails', 'not-recovered', 'No such file'],
    ['weekly-loop', 'recovered', ''],
    ['loop-that-installs', 'inconclusive', 'the lab cannot download packages'],
    ['cron', 'recovered', ''],
    ['cron-without-variables', 'not-recovered', 'FROM'],
    ['cron-that-hides-its-error', 'not-recovered', ''],
    ['cron-with-dotted-script', 'not-recovered', 'run-parts ignores a file with a dot'],
  ] as const)('%s is %s', ([name, verdict, reason]) => {
    expect(reports[name].verdict, printed).toBe(verdict);
    expect(reports[name].reason).toContain(reason);
  });

  test('has its pings in the report for each night, without their secret', () => {
    const text = JSON.stringify(reports.host);
    for (const night of [1, 2])
      expect(text).toContain(
        `on night ${night}, a server of the lab answered the job's pings with 200: GET monitor.example/…/start, POST kuma.example:3001/api/push/…?status=up`,
      );
    expect(text).not.toContain(SECRET);
    expect(printed).toContain('pings: [monitor.example]');
  });

  test('that exits with 0 shows the errors of this run from the log file of its cron entry', () => {
    expect(printed).toMatch(/exited with code 0, but printed:\n +\| tar: \/nowhere: Cannot open/);
    expect(printed).not.toContain('old error');
  });

  test('that loops keeps its earlier backup on a later night', () => {
    expect(printed).toMatch(/^recovered: loop\.noticed-late/m);
  });

  test('that loops is said to have no exit code', () => {
    expect(printed).toContain('the loop in backup has no exit code');
  });
});
