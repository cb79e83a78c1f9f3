// Files that a drill can't vouch for keep it from being green, until the backup is repaired or somebody accepts them.
import { randomBytes } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { reasonsOf } from '../../support/findings.ts';
import { needs } from '../../support/needs.ts';
import { MAIN } from '../../support/program.ts';
import { daysAgo, Shop } from '../support/shop.ts';

const IMAGE = 'registry.example.com/shop/web:1';
const VOLUMES = ['data', 'uploads', 'films'];

/** Ends as a running application does: the last rows are only in the log. */
const LIVE_DATABASES = `
import os, sqlite3
kept = [sqlite3.connect(name, isolation_level=None) for name in ['good.db', 'notes']]
for db in kept:
    db.executescript('CREATE TABLE notes (text); PRAGMA journal_mode = WAL; INSERT INTO notes VALUES (1)')
os._exit(0)`;

test(
  'finds a database without its log, unreadable files and volumes of other nodes',
  needs('root'),
  async () => {
    await using shop = await Shop.open();
    await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
    const written = daysAgo(0.1);
    await shop.write('srv/data/name.txt', 'shop', written);
    await execa('python3', ['-c', LIVE_DATABASES], { cwd: join(shop.data, 'data') });
    const log = await readFile(join(shop.data, 'data/notes-wal'));
    await rm(join(shop.data, 'data/notes-wal'));
    for (const number of [1, 2, 3, 4])
      await shop.write(`srv/uploads/${number}.jpg`, randomBytes(2000), written);
    await shop.write('srv/films/index.txt', 'one film', written);
    await shop.write('srv/films/film.txt', 'frame\n'.repeat(1000), written);
    const web = {
      image: IMAGE,
      init: true,
      // Opening a database replaces its logs.
      command: ['sh', '-c', 'rm -f /data/*-shm; exec sleep 1d'],
      volumes: VOLUMES.map((name) => `${name}:/${name}`),
      deploy: { mode: 'global' },
    };
    const volumes = Object.fromEntries(VOLUMES.map((name) => [name, {}]));
    await shop.write('deploy/shop.yml', stringify({ services: { web }, volumes }));
    await shop.writeDrill('files', {
      from: { directory: '../srv' },
      restore: {
        data: { files: '/data' },
        uploads: { files: '/uploads' },
        films: { files: '/films', part: '1kB' },
      },
      expect: [{ command: 'cat /data/name.txt', in: 'web', contains: 'shop' }],
    });
    const command = (...args: string[]) =>
      execa(process.execPath, [MAIN, ...args], { cwd: shop.path, reject: false, all: true });

    const first = await command('run', 'files');
    expect(first.exitCode, first.all).toBe(1);
    const report = await readFile(join(shop.path, 'reports/latest/files/report.json'), 'utf8');
    const { checks } = JSON.parse(report) as Report;
    const open = checks.filter(({ required }) => required).flatMap((check) => reasonsOf(check));
    expect(
      open.filter(({ is }) => is !== 'remark'),
      first.all,
    ).toMatchObject([
      { is: 'fault', code: 'sqlite-files-damaged', params: { damaged: 1, read: 2 } },
      { is: 'doubt', code: 'file-format-unrecognised', subject: 'uploads' },
      ...VOLUMES.map(() => ({ is: 'doubt', code: 'replica-volumes-not-restored' })),
    ]);
    expect(checks.find(({ kind }) => kind === 'part-arrived')).toMatchObject({ result: 'pass', compared: 2 });

    await shop.write('srv/data/notes-wal', log);
    const things = ['unknown formats of uploads', ...VOLUMES.map((name) => `${name}@replicas`)];
    const accepted = await command('accept', 'files', ...things, '--because', 'on purpose');
    expect(accepted.exitCode, accepted.all).toBe(0);
    const second = await command('run', 'files');
    expect(second.exitCode, second.all).toBe(0);
  },
);
