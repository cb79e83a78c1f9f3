// Whole drills of ways to back up a database that is being written to. busy-repeated.test.ts has further ways.
import { expect, test } from 'vitest';
import { drillWays, expectWays, pickWays, type Way, WAYS } from '../../support/busy-jobs.ts';
import { createJobProject } from '../../support/job-project.ts';

const project = await createJobProject();

test('safe ways recover, and the raw copy of an open SQLite file gets a warning', async () => {
  const ways = {
    ...pickWays('pg-one-table', 'pg-basebackup', 'pg-stopped', 'maria-backup'),
    ...pickWays('rdb-copy', 'sqlite-backup', 'sqlite-paused', 'sqlite-raw', 'sqlite-raw-wal'),
  };
  const report = await drillWays(project, 'safe', ways);
  expectWays(report, ways);
  expect(report.verdict, report.reason).toBe('recovered');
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
    live: WAYS['mysql-tar'],
  };
  expectWays(await drillWays(project, 'second-try', ways), ways);
});

test('a partial restore of a live copy that restic has made is red', async () => {
  await project.write('restic.env', 'RESTIC_PASSWORD=made-up\n');
  const job = 'cd $v; RESTIC_PASSWORD=made-up restic -r /srv/repository backup . || [ $? = 3 ]';
  const ways = { live: { ...WAYS['pg-tar'], job } };
  const report = await drillWays(project, 'partial', ways, {
    from: { restic: '/srv/repository', env: '../restic.env' },
    restore: { 'live-data': { files: '/' } },
    nights: 1,
    disaster: {
      name: 'wrong-delete',
      in: 'live',
      command: 'psql -U shop -c "DELETE FROM orders"',
      restore: 'live-data',
    },
  });
  expectWays(report, ways);
  expect(report.verdict, report.reason).toBe('not-recovered');
});

test('a runbook is blamed for a live copy that it unpacks, and not for a physical backup or an unused copy', async () => {
  const ways = pickWays('pg-tar', 'pg-unused-copy', 'maria-backup');
  await project.write(
    'restore.sh',
    `#!/bin/bash
set -e
cd /opt/shop
docker compose -f runbook.yml create
tar -C $(docker volume inspect -f '{{.Mountpoint}}' shop_pg-tar-data) -xf /srv/backups/pg-tar/db.tar
docker compose -f runbook.yml run --rm -T --entrypoint sh maria-backup -ec 'cd /var/lib/mysql; mbstream -x; mariadb-backup --prepare --target-dir=.; chown -R mysql .' </srv/backups/maria-backup/full.xb
docker compose -f runbook.yml up -d
until docker exec shop-pg-unused-copy-1 pg_isready -h 127.0.0.1; do sleep 1; done
docker exec -i shop-pg-unused-copy-1 psql -U shop </srv/backups/pg-unused-copy/db.sql
`,
  );
  const report = await drillWays(project, 'runbook', ways, {
    runbook: { run: '../restore.sh', place: { '/opt/shop': '..' } },
    restore: { '/srv/backups': { files: '/' } },
    nights: 1,
  });
  expectWays(report, ways);
});
