// After the restore of a job drill, a service that is still starting gets until the RTO. One that crashes does not.
import { expect, test } from 'vitest';
import { outcome } from '../compose/support/projects.ts';
import type { Report } from '../../src/report/schema.ts';
import { DrillRun } from '../support/drill-run.ts';
import { createJobProject } from '../support/job-project.ts';
import { SLOW_START, slowService, STARTS } from '../support/slow-service.ts';

const { write } = await createJobProject();
const web = { ...slowService, volumes: ['media:/media', 'backups:/backups'] };
const volumes = { media: {}, backups: {} };

async function drill(start: keyof typeof STARTS, fields: object, ...flags: string[]): Promise<Report> {
  const file = await write(`drills/${start}.drill.yml`, {
    seed: [{ in: 'web', command: `echo '${STARTS[start]}' >/media/start` }],
    backup: { in: 'web', command: 'cp -a /media /backups/monday' },
    from: { directory: 'backups' },
    restore: { media: { files: '/monday' } },
    ...fields,
  });
  await using run = await DrillRun.start({}, file, ...flags);
  await run.program;
  return await run.report(start);
}

const compose = await write('compose.yml', { name: 'shop', services: { web }, volumes });

test('recovers a slow service with a longer --rto than the file has', async () => {
  const report = await drill('slow', { compose, rto: '15s' }, '--rto', '1h');
  expect(report.verdict, report.reason).toBe('recovered');
  expect(report.actual.rtaSeconds).toBeGreaterThan(SLOW_START);
});

test('gives up a service that never listens when a shorter --rto than the file has is over', async () => {
  expect(outcome(await drill('hangs', { compose, rto: '4h' }, '--rto', '80'))).toMatch(
    /^not-recovered: .*nothing listens on web:8080, and the RTO of 1 min 20 s is over/,
  );
});

test('waits neither for a service that crashes, nor for one that needs it', async () => {
  const waits = `test ! -e /media/start || sleep infinity; exec python3 -B -m http.server 8080`;
  const front = { ...slowService, command: ['sh', '-c', waits], ports: ['8081:8080'] };
  const stack = await write('stack.yml', { services: { web, front }, volumes });
  const report = await drill('crashes', { stack: { shop: stack }, rto: '4h' });
  expect(outcome(report)).toMatch(/^not-recovered: .*the database is of a newer version/);
  expect(report.actual.provenSeconds).toBeLessThan(180);
});
