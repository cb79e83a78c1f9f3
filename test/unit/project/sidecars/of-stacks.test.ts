// Which services of a stack start a backup job, and which only have one.
import { expect, test } from 'vitest';
import { readStack } from '../../../../src/project/compose/read-stack.ts';
import { findSidecarsOfStacks } from '../../../../src/project/sidecars/of-stacks.ts';
import { withFiles } from '../compose/files.ts';

const JOB = '#!/bin/sh\npg_dump -h db shop >/out/new.sql\nfind /out -mtime +7 -delete\n';
const WEB = { ports: ['80:80'] };

/** The service mounts `files` at /ops, and `save.sh` is a backup job. */
function reasonFor(service: object, files: Record<string, string> = {}): Promise<string | undefined> {
  const { volumes = [], ...fields } = service as { volumes?: string[] };
  const task = { image: 'alpine', volumes: ['.:/ops', 'data:/data', '/mnt/nas:/out', ...volumes], ...fields };
  const stack = { services: { task, cache: { image: 'memcached' } }, volumes: { data: {} } };
  return withFiles({ 'shop.yml': JSON.stringify(stack), 'save.sh': JOB, ...files }, async (directory) =>
    findSidecarsOfStacks([await readStack('shop', [`${directory}/shop.yml`], {})]).get('shop_task'),
  );
}

const running = (script: string, fields: object = {}) =>
  reasonFor({ command: 'sh /ops/run.sh', ...fields }, { 'run.sh': script });

test.for<[string, object]>([
  ['as its command', { command: '/ops/save.sh' }],
  [
    'in a loop',
    { entrypoint: ['bash', '-euo', 'pipefail', '-c', 'while :; do sh /ops/save.sh; sleep 1d; done'] },
  ],
  ['in an unknown working directory', { command: './save.sh' }],
  ['from the PATH', { command: 'save.sh', environment: { PATH: '/ops:/bin' } }],
  ['under a lock', { command: 'flock -n /run/lock /ops/save.sh' }],
  ['after the entrypoint of its image', { entrypoint: '/entrypoint.sh', command: '/ops/save.sh' }],
  [
    'from a crontab that it pipes in',
    { command: `sh -c "echo '0 3 * * * /ops/save.sh' | crontab - && cron -f"` },
  ],
  [
    'at a time from a variable',
    { command: `sh -c 'echo "$$AT /ops/save.sh" >/etc/crontabs/root; crond -f'` },
  ],
])('holds a service that runs a mounted job %s', async ([, service]) => {
  expect(await reasonFor(service)).toBe('runs pg_dump in /ops/save.sh');
});

test.for<[string, string, object]>([
  [
    'Alpine',
    '0 3 * * * /ops/save.sh >>/log 2>&1',
    { command: 'crond -f', volumes: ['./tab:/etc/crontabs/root'] },
  ],
  [
    'Debian',
    'TZ=UTC\n0 3 * * MON-FRI ann /ops/save.sh',
    { command: 'cron -f', volumes: ['./tab:/etc/cron.d/save'] },
  ],
  ['supercronic', '@every 1h sh /ops/save.sh', { command: 'supercronic -json /ops/tab' }],
  ['a copy', '@daily /ops/save.sh', { command: 'sh -c "cp /ops/tab /etc/crontabs/root; crond -f"' }],
  [
    'an image that starts cron',
    '*/5 * * * * /ops/save.sh',
    { volumes: ['./tab:/var/spool/cron/crontabs/root'] },
  ],
  ['an application', '@daily /ops/save.sh', { ...WEB, command: 'sh -c "crontab /ops/tab; cron; serve"' }],
])('follows the crontab of %s', async ([, tab, service]) => {
  expect(await reasonFor(service, { tab })).toBe('runs pg_dump in /ops/save.sh');
});

test.for([
  ['/etc/periodic/daily/save', { command: 'crond -f' }],
  ['/docker-entrypoint.sh', {}],
  ['/save.sh', { command: 'crond -f' }],
] as const)('follows a job that the image starts from %s', async ([path, service]) => {
  expect(await reasonFor({ ...service, volumes: [`./save.sh:${path}`] })).toBe(`runs pg_dump in ${path}`);
});

test.for([
  ['tar czf /out/all.tgz -C /data .', 'runs tar'],
  ['rsync -a --delete /data/ nas:/shop/', 'runs rsync'],
  ['aws s3 sync /data s3://shop', 'runs aws'],
  ['sqlite3 /data/shop.db ".backup /out/shop.db"', 'runs sqlite3'],
  ['find /out -mtime +7 -delete; sleep 1d', 'deletes old files'],
  ['save() { cp -a /data /out/new; }\nwhile sleep 1d; do save; done', 'runs cp'],
  ['retry() { "$@" || "$@"; }\nretry restic forget --prune', 'runs restic'],
  ['docker exec db sh -c "pgbackrest --stanza shop backup"', 'runs pgbackrest'],
  ['crontab - <<END\n$AT borg prune\nEND\nexec crond -f', 'runs borg'],
] as const)('holds a service whose script has %s', async ([script, reason]) => {
  expect(await running(script)).toContain(reason);
});

test('reads the strings of a mounted Python program', async () => {
  const files = { 'run.py': 'import subprocess\nsubprocess.run(["pg_dump", "shop"])\n' };
  expect(await reasonFor({ command: 'python3 /ops/run.py' }, files)).toBe('runs pg_dump in /ops/run.py');
});

test.for([
  ['only names the job', '# pg_dump\necho "see pg_dump"; which restic; chmod +x /ops/save.sh\nexec serve'],
  ['never calls its function for backups', 'save() { /ops/save.sh; }\nexec serve'],
  [
    'has it in a branch for another argument',
    'case "${1:-serve}" in save) /ops/save.sh ;; serve) serve ;; esac',
  ],
  [
    'fills its volume from the image',
    'rsync -a /usr/src/ /data/; tar cf - /data | tar xf - -C /tmp; exec serve',
  ],
  ['only reads a backup', 'restic restore latest --target /data; tar xzf /out/all.tgz; exec serve'],
  ['removes old logs', 'find /data/logs -mtime +7 -delete; exec serve'],
  ['copies its settings', 'cp /ops/shop.yml /data/'],
  ['starts a replica', 'until pg_basebackup -D /data; do sleep 1; done; exec postgres'],
  ['starts itself', 'sh /ops/run.sh "$1 more"; flock /lock /ops/run.sh x"$1"'],
] as const)('starts a service whose script %s', async ([, script]) => {
  expect(await running(script)).toBeUndefined();
});

test('holds a service that selects the branch for backups', async () => {
  const script = 'case "$1" in save) /ops/save.sh ;; serve) serve ;; esac';
  expect(await running(script, { command: 'sh /ops/run.sh save' })).toBe('runs pg_dump in /ops/save.sh');
});

test('starts a service that mounts a job or a crontab, and starts neither', async () => {
  const files = { tab: '@daily /ops/save.sh', other: '@daily php /cron.php' };
  const volumes = ['./save.sh:/save.sh', './tab:/etc/crontabs/root'];
  expect(await reasonFor({ command: 'serve', volumes }, files)).toBeUndefined();
  expect(await reasonFor({ ...WEB, volumes }, files)).toBeUndefined();
  expect(await reasonFor({ image: 'postgres:17', volumes }, files)).toBeUndefined();
  expect(await reasonFor({ volumes: ['./save.sh:/save.sh'] })).toBeUndefined();
  const scheduler = { command: 'crond -f', volumes: ['./save.sh:/save.sh', './other:/etc/crontabs/root'] };
  expect(await reasonFor(scheduler, files)).toBeUndefined();
});

test('holds an application only for a job that it certainly starts', async () => {
  expect(await running('if [ -n "$UPGRADE" ]; then /ops/save.sh; fi; serve', WEB)).toBeUndefined();
  expect(await running('tar czf /tmp/old.tgz /data; serve', WEB)).toBeUndefined();
  expect(await running('/ops/save.sh; serve', WEB)).toBe('runs pg_dump in /ops/save.sh');
  expect(await running('while :; do tar czf /out/all.tgz /data; sleep 1d; done &\nserve', WEB)).toBe(
    'runs tar in /ops/run.sh',
  );
});
