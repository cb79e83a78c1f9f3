// One dump for each table, on the command line and in a drill that `init` has written.
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import { dumpEnd, dumpOfTable } from '../own-backup/support/dump.ts';
import { openProject, outcome } from './support/project.ts';

const project = await openProject();

beforeAll(async () => {
  await project.write('srv/shelf/boxes.sql.gz', gzipSync(dumpOfTable('boxes', 'rooms')));
  await project.write('srv/shelf/rooms.sql', dumpOfTable('rooms', 'boxes'));
  await project.write('cut/boxes.sql', dumpOfTable('boxes', 'rooms').replace(dumpEnd, ''));
  await project.write('cut/rooms.sql', dumpOfTable('rooms', 'boxes'));
  await execa('tar', ['-czf', '../packed.tar.gz', 'shelf'], { cwd: join(project.path, 'srv') });
  await project.swarmDrill('init', '--from', 'srv');
  await project.swarmDrill('run', 'shelf-dump', 'packed.tar.gz', './cut');
});

test.for(['shelf-dump', 'packed-dump'])('%s is recovered as one database', async (drill) => {
  const report = await project.report(drill);
  expect(outcome(report)).toMatch(/^recovered: (?!.*cut between)/);
  expect(JSON.stringify(report.checks)).toContain('2 tables');
});

test('one truncated file is not recovered, and is named', async () => {
  expect(outcome(await project.report('cut-dump'))).toMatch(
    /^not-recovered: .*boxes\.sql: the dump ends too early/,
  );
});
