// How long a drill of a stored backup waits for a service that is slow, or never gets ready.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { MAIN } from '../support/program.ts';
import { slowService, STARTS } from '../support/slow-service.ts';
import { files, NOTE } from './support/application.ts';
import { outcome, type Project, writeProject } from './support/projects.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

/** Slow whenever it has its data. */
const unasked = {
  ...slowService,
  command: [
    'sh',
    '-c',
    `test ! -e /media/start || ${STARTS.slow}; exec python3 -B -m http.server 8080 --directory /media`,
  ],
  ports: ['8081:8080'],
};

const project = (start: string, drill: Project['drill'], services: object): Project => ({
  files: { 'compose.yml': { services: { ...services, files }, volumes: { media: null } } },
  backup: { 'media/note.txt': 'a note', 'media/start': start },
  drill: { restore: { media: { files: '/media' } }, expect: [NOTE], ...drill },
});

async function night(name: string, ...flags: string[]): Promise<Report & { readonly seconds: number }> {
  const { durationMs } = await execa(process.execPath, [MAIN, 'run', name, ...flags], {
    cwd: shop.path,
    reject: false,
  });
  const report = await readFile(join(shop.path, 'reports/latest', name, 'report.json'), 'utf8');
  return { ...(JSON.parse(report) as Report), seconds: durationMs / 1000 };
}

test('waits for slow services, with or without an expectation, until a longer --rto than the file has', async () => {
  const expectations = [{ ...NOTE, http: 'app:8080/note.txt' }];
  await writeProject(
    shop,
    'asked',
    project('sleep 25', { rto: '15s', expect: expectations }, { app: slowService, unasked }),
  );
  expect(outcome(await night('asked', '--rto', '1h'))).toMatch(/^recovered/);
  expect(outcome(await night('asked'))).toMatch(/^not-recovered: .*the RTO of 15.0 s is over/);
});

test('does not wait for the RTO if a service also fails on empty volumes', async () => {
  await writeProject(
    shop,
    'offline',
    project('', { rto: '4h' }, { app: { ...slowService, command: STARTS.hangs } }),
  );
  const closed = /^inconclusive: .*nothing listens on app:8080.*it fails on empty volumes too/;
  expect(outcome(await night('offline', '--rto', '60'))).toMatch(closed);
  const second = await night('offline');
  expect(outcome(second)).toMatch(closed);
  expect(second.seconds).toBeLessThan(180);
});
