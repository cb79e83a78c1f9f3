// One dump for each table, on the command line and in a drill that `init` has written.
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import { dumpOfTable } from '../own-backup/support/dump.ts';
import { openProject, outcome } from './support/project.ts';

const project = await openProject();

beforeAll(async () => {
  await project.write('srv/shelf/boxes.sql.gz', gzipSync(dumpOfTable('boxes', 'rooms')));
  await project.write('srv/shelf/rooms.sql', dumpOfTable('rooms', 'boxes'));
  await execa('tar', ['-czf', '../packed.tar.gz', 'shelf'], { cwd: join(project.path, 'srv') });
  await project.swarmDrill('init', '--from', 'srv');
  await project.swarmDrill('run', 'shelf-dump', 'packed.tar.gz');
});

test.for(['shelf-dump', 'packed-dump'])('%s is recovered as one database', async (drill) => {
  const report = await project.report(drill);
  expect(outcome(report)).toMatch(/^recovered: (?!.*cut between)/);
  expect(JSON.stringify(report.checks)).toContain('2 tables');
});
