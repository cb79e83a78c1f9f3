// Jobs that pass on their first night, and lose the data on another. Each has to be red, for its own mistake.
import { expect } from 'vitest';
import { expectFinding } from '../support/expected-finding.ts';
import { reasonsOf } from '../support/findings.ts';
import { testNightJobs } from './support/night-jobs.ts';

const env = '../test.env';
const FILES = { restore: { data: { files: '/data' } } };

await testNightJobs({
  'fails-the-second-time': {
    of: 'files',
    script: 'set -e; mkdir $out/data; cp -a $data/. $out/data/',
    fields: FILES,
    expected: { 'total-loss': 'second-night-failed' },
  },
  // The scans stay in the project, the letters lack their changes, and the titles keep their first database.
  'three-mistakes': {
    of: { scans: 'files', letters: 'files', titles: 'sqlite' },
    script: `use scans; mkdir -p backups; cp -a $data backups/
use letters; rsync -a --ignore-existing $data/ $out/data/
use titles; sqlite3 $data/lib.db "VACUUM INTO '$out/lib.db'"; true`,
    fields: {
      restore: {
        scans_data: { files: '/_data', from: { directory: '../backups' } },
        letters_data: { files: '/data', from: { directory: '/mnt/nas/letters' } },
        titles: { sqlite: '/lib.db', at: '/data/lib.db', from: { directory: '/mnt/nas/titles' } },
      },
    },
    expected: { 'total-loss': 'backup-on-lost-node' },
    more(report) {
      for (const [code, name] of [
        ['changes-not-backed-up', 'letters'],
        ['first-night-only', 'titles'],
      ] as const)
        expectFinding(reasonsOf(report), { code, is: 'fault', subject: expect.stringContaining(name) });
    },
  },
  'prunes-first-in-s3': {
    of: 'postgres',
    script: `set -e; rclone delete --min-age 30d --use-server-modtime :s3:lib; app pg_dump -U lib >/tmp/lib.sql
rclone copyto /tmp/lib.sql :s3:lib/$today.sql`,
    fields: { from: { directory: 's3:https://s3.example/lib' }, restore: { app: { postgres: '/*.sql' } } },
    expected: { 'backup-fails': 'failed-job-lost-backup' },
  },
  // Only on the failing night is this a live copy.
  'copies-without-the-server': {
    of: 'postgres',
    script: `app pg_basebackup -U lib -D - -Ft -X fetch -c fast >$out/$today.tar || tar -cf $out/$today.tar -C $data . || true`,
    fields: { restore: { data: { files: '/*.tar' } } },
    expected: { 'backup-fails': 'failure-hidden' },
    more: (report) => expect(report.reason).toContain('a copy of the files of a running'),
  },
  'stopped-by-the-damage': {
    of: 'files',
    script: 'set -e; grep -q notes $data/notes.txt; rsync -a --delete $data/ $out/data/',
    fields: FILES,
    expected: { 'noticed-late': 'no-earlier-backup' },
  },
  'own-failure': {
    of: 'files',
    script: 'rsync -a $data/ $out/data/',
    fields: FILES,
    code: `async disaster(app) { await app.run('app', 'echo x >/data/notes.txt'); await app.runBackupJob(); }`,
    expected: { 'total-loss': 'no-earlier-backup' },
  },

  // What the drill can't judge, and what the file has decided.
  increments: {
    of: 'files',
    script: 'tar -g /var/backups/lib.snar -cf $out/$today.tar -C $data .',
    fields: { from: { archives: '/mnt/nas' }, restore: { data: { files: '/' } } },
    expected: { 'total-loss': ['inconclusive', 'increment-not-applied'] },
  },
  // What `--keep-weekly` does on most days of the week.
  'keeps-oldest-and-newest': {
    of: 'files',
    script: `set -e; export BORG_REPO=$out; borg create ::{now} $data; borg list --short | sed '1d;$d' | xargs -I% borg delete ::%`,
    fields: {
      from: { borg: '/mnt/nas', env },
      restore: { data: { files: '/var/lib/docker/volumes/lib_data/_data' } },
    },
    expected: { 'noticed-late': ['inconclusive', 'only-older-backup'] },
  },
  declared: {
    of: 'files',
    script: 'mkdir -p backups; cp -an $data backups/',
    fields: {
      from: { directory: '../backups' },
      restore: { data: { files: '/_data' } },
      nights: 1,
      'copied-away': 'the hosting provider copies the disk',
      disaster: ['total-loss', { name: 'noticed-late', skip: 'the NAS keeps snapshots' }],
    },
    expected: { 'total-loss': 'recovered' },
    more(report) {
      expect(report.checks.flatMap(({ reasons = [] }) => reasons)).toEqual(
        expect.arrayContaining([
          expect.objectContaining({ code: 'one-night-only' }),
          expect.objectContaining({ text: expect.stringContaining('the hosting provider copies the disk') }),
        ]),
      );
      expect(report.job?.disaster?.skipped?.[0]?.reason).toContain('the NAS keeps snapshots');
    },
  },
});
