// Safe and unsafe ways to back up a database that is being written to.
import { expect, test } from 'vitest';
import { drillWays, expectWays, pickWays, type Way, WAYS } from '../../support/busy-jobs.ts';
import { createJobProject } from '../../support/job-project.ts';

const project = await createJobProject();

test.for<[string, string, (keyof typeof WAYS)[]]>([
  [
    'safe-postgres',
    'recovered',
    ['pg-dump', 'pg-one-table', 'pg-unused-copy', 'pg-basebackup', 'pg-stopped', 'pg-paused'],
  ],
  [
    'safe-mariadb',
    'recovered',
    ['maria-dump', 'maria-transaction', 'maria-backup', 'maria-locked', 'maria-paused', 'mysql-dump'],
  ],
  ['files', 'recovered', ['rdb-copy', 'sqlite-backup', 'sqlite-paused', 'sqlite-raw', 'sqlite-raw-wal']],
  [
    'unsafe',
    'not-recovered',
    ['pg-each-table', 'pg-tar', 'pg-rsync', 'maria-skip-locks', 'maria-each-table', 'maria-tar', 'mysql-tar'],
  ],
])('%s: %s', async ([name, verdict, names]) => {
  const ways = pickWays(...names);
  const report = await drillWays(project, name, ways);
  expectWays(report, ways);
  expect(report.verdict, report.reason).toBe(verdict);
});

const COUNTER = `$(docker exec $c psql -U shop -Atc 'TABLE swarm_drill_a' || true)`;
/** It also fails if it has run on the same day. */
const NEEDS_QUIET = `mkdir $o/$(date +%F); first=${COUNTER}; sleep 0.5; test "$first" = "${COUNTER}"`;

test('a job that fails only beside the writer gets a warning, and its live copy is red all the same', async () => {
  const ways: Record<string, Way> = {
    dump: {
      ...WAYS['pg-dump'],
      job: `${NEEDS_QUIET}; ${WAYS['pg-dump'].job}`,
      sees: ['job-fails-beside-writes'],
    },
    cold: { ...WAYS['maria-locked'], sees: ['job-fails-beside-writes'] },
    live: WAYS['maria-tar'],
  };
  expectWays(await drillWays(project, 'second-try', ways), ways);
});

test('a partial restore of a live copy is red', async () => {
  const ways = { live: WAYS['pg-tar'], other: { ...WAYS['pg-each-table'], sees: [] } };
  const disaster = {
    name: 'wrong-delete',
    in: 'live',
    command: 'psql -U shop -c "DELETE FROM orders"',
    restore: 'live-data',
  };
  expectWays(await drillWays(project, 'partial', ways, { disaster }), ways);
});

test('a runbook is blamed for a live copy that it unpacks, and not for a physical backup or an unused copy', async () => {
  const ways = pickWays('pg-tar', 'pg-basebackup', 'pg-unused-copy', 'maria-backup');
  const volume = (name: string): string => `$(docker volume inspect -f '{{.Mountpoint}}' shop_${name}-data)`;
  await project.write(
    'restore.sh',
    `#!/bin/bash
set -e
cd /opt/shop
docker compose -f runbook.yml create
for name in pg-tar pg-basebackup; do tar -C ${volume('${name}')} -xf /srv/backups/$name/db.tar; done
docker compose -f runbook.yml run --rm -T --entrypoint sh maria-backup -ec 'cd /var/lib/mysql; mbstream -x; mariadb-backup --prepare --target-dir=.; chown -R mysql .' </srv/backups/maria-backup/full.xb
docker compose -f runbook.yml up -d
until docker exec shop-pg-unused-copy-1 pg_isready -h 127.0.0.1; do sleep 1; done
docker exec -i shop-pg-unused-copy-1 psql -U shop </srv/backups/pg-unused-copy/db.sql
`,
  );
  const report = await drillWays(project, 'runbook', ways, {
    runbook: { run: '../restore.sh', place: { '/opt/shop': '..' } },
    restore: { '/srv/backups': { files: '/' } },
  });
  expectWays(report, ways);
});

test('restic makes a live copy, too', async () => {
  await project.write('restic.env', 'RESTIC_PASSWORD=made-up\n');
  const job = 'cd $v; RESTIC_PASSWORD=made-up restic -r /srv/repository backup . || [ $? = 3 ]';
  const ways = { live: { ...WAYS['pg-tar'], job } };
  const report = await drillWays(project, 'restic', ways, {
    from: { restic: '/srv/repository', env: '../restic.env' },
    restore: { 'live-data': { files: '/' } },
  });
  expectWays(report, ways);
});
