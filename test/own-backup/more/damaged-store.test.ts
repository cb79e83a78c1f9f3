// The shop comes back on the first night. Then its stores lose what the newest backup needs, and the second night on the same machine is red.
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Report, Run } from '../../../src/pipeline/report/schema.ts';
import { MAIN, ROOT } from '../../support/program.ts';
import { dumpOfShop } from '../support/dump.ts';
import { daysAgo, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';
import { expectVerdict } from '../../support/expected-finding.ts';

async function flipByte(file: string): Promise<void> {
  const bytes = await readFile(file);
  const middle = Math.floor(bytes.length / 2);
  bytes[middle] = (bytes[middle] ?? 0) ^ 1;
  await rm(file);
  await writeFile(file, bytes);
}

describe('a night after a store was damaged', needs('restic', 'borg'), () => {
  const undo = new AsyncDisposableStack();
  let first: Run;
  let second: Run;
  let removed: Report;

  beforeAll(async () => {
    const shop = undo.use(await Shop.open());
    await shop.writeImages();
    const snapshots = (repository: string) => readdir(join(shop.path, repository, 'snapshots'));
    await shop.write('srv/volumes/shop_uploads/_data/2026/photo.jpg', 'photo'.repeat(100_000));
    await shop.write('srv/dumps/shop-1.sql', dumpOfShop(), daysAgo(0.9));
    await shop.backUp({ to: 'removed', at: daysAgo(0.9) });
    const older = await snapshots('removed');
    await shop.write('srv/dumps/shop-2.sql', dumpOfShop(), daysAgo(0.3));
    await shop.backUp({ to: 'removed' });
    await shop.backUp();
    const env = { BORG_REPO: join(shop.path, 'borg'), BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'yes' };
    await execa('borg', ['init', '--encryption=none'], { env });
    await execa('borg', ['create', '--compression=none', '::shop-{now}', shop.data], { env });

    const drills = [
      await shop.writeDrill('restic'),
      await shop.writeDrill('borg', { from: { borg: '../borg' } }),
      await shop.writeDrill('removed', { from: { restic: '../removed', env: '../ops/backup.env' } }),
    ];
    const runNight = async (): Promise<Run> => {
      const reports = join(shop.path, 'reports');
      const args = ['run', ...drills, '--no-check', '--json', '--jobs', '2', '--reports', reports];
      const { stdout, stderr } = await execa(process.execPath, [MAIN, ...args], { cwd: ROOT, reject: false });
      if (stdout === '') throw new Error(`the run has no result:\n${stderr}`);
      return JSON.parse(stdout) as Run;
    };
    first = await runNight();
    for (const name of await snapshots('backup')) await flipByte(join(shop.path, 'backup/snapshots', name));
    const segments = join(shop.path, 'borg/data/0');
    for (const name of await readdir(segments))
      if ((await stat(join(segments, name))).size > 100_000) await flipByte(join(segments, name));
    for (const name of await snapshots('removed'))
      if (!older.includes(name)) await rm(join(shop.path, 'removed/snapshots', name));
    second = await runNight();
    removed = JSON.parse(
      await readFile(join(shop.path, 'reports/latest/removed/report.json'), 'utf8'),
    ) as Report;
  });
  afterAll(() => undo.disposeAsync());

  test.for([
    [
      'restic',
      /^restic could not read the backup: load <snapshot\/(?:\w+>|…): invalid data returned \(restic repository /,
    ],
    ['borg', /integrity/i],
  ] as const)('%s', ([name, reason]) => {
    const of = ({ drills }: Run) => drills.find((one) => one.name === name);
    expect(of(first), of(first)?.reason).toMatchObject({ verdict: 'recovered' });
    expect(of(second)).toMatchObject({
      verdict: 'not-recovered',
      reason: expect.stringMatching(reason) as string,
    });
  });

  test('removed', () => {
    const before = first.drills.find(({ name }) => name === 'removed');
    expect(before, before?.reason).toMatchObject({ verdict: 'recovered' });
    expectVerdict(removed, 'not-recovered', {
      code: 'newest-backup-gone',
      params: { backup: expect.stringMatching(/^snapshot \w{8} of .* UTC$/) },
    });
  });
});
