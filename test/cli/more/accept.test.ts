// A drill found something missing, and production really deleted it.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { describeChanges } from '../../../src/pipeline/verify/trends/change-facts.ts';
import { contentsFile, rememberContents } from '../../../src/pipeline/verify/trends/remembered.ts';
import { rememberCheckNight } from '../../../src/pipeline/verify/trends/check-nights.ts';
import type { Contents } from '../../../src/model/contents.ts';
import { found } from '../../../src/pipeline/verify/trends/wording/changes.ts';
import { MAIN } from '../../support/program.ts';

const NIGHT: Contents = {
  takenAt: '2026-12-21T02:00:00.000Z',
  backup: 'snapshot 1a2b3c4d',
  release: 'abc',
  amounts: { tables: { order_items: 0 } },
  flaws: {},
  losses: [{ kind: 'tables', name: 'order_items', before: 59_850, now: 0 }],
};

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-accept-'));
  await mkdir(join(project, 'drills'));
  await writeFile(join(project, 'shop.yml'), 'services: { db: { image: postgres:17 } }\n');
  await writeFile(join(project, 'drills/shop.drill.yml'), 'stack: { shop: ../shop.yml }\n');
});
afterEach(() => rm(project, { recursive: true }));

const accept = (...args: string[]) =>
  execa(process.execPath, [MAIN, 'accept', 'shop', ...args], { cwd: project, reject: false });

test('writes who accepted what, and why, next to the drill', async () => {
  await rememberContents(contentsFile(join(project, 'reports'), 'shop'), { db: [NIGHT] });
  const because = 'moved to the "archive"; ü';
  const { exitCode, stdout, stderr } = await accept('order_items', '--because', because, '--by', 'Ada');
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
  expect(stdout).toContain('Commit drills/shop.accepted.json');
  const written = JSON.parse(await readFile(join(project, 'drills/shop.accepted.json'), 'utf8')) as object;
  expect(written).toMatchObject({
    accepted: 1,
    changes: [
      {
        of: 'db',
        kind: 'tables',
        name: 'order_items',
        before: 59_850,
        now: 0,
        takenAt: NIGHT.takenAt,
        once: true,
        because,
        by: 'Ada',
      },
    ],
  });
});

test.for(['.', 'images'])(
  'the command for the folder %s accepts the loss in one volume only',
  async (name) => {
    const loss = { kind: 'folders', name, before: 42, now: 4 } as const;
    const now = { ...NIGHT, amounts: { folders: { [name]: 4 } }, losses: [loss] };
    await rememberContents(contentsFile(join(project, 'reports'), 'shop'), { uploads: [now], themes: [now] });
    const compared = { of: 'uploads', now, before: [], accepted: [], production: undefined };
    const [shown] = describeChanges(compared, [{ ...loss, isLoss: true, since: NIGHT.takenAt }], String);
    expect(await accept(shown?.accept ?? '', '--because', 'archived', '--by', 'Ada')).toMatchObject({
      exitCode: 0,
    });
    const written = JSON.parse(await readFile(join(project, 'drills/shop.accepted.json'), 'utf8')) as object;
    expect(written).toMatchObject({ changes: [{ of: 'uploads', name }] });
  },
);

test('accepts that a backup was removed, and what is missing from the one that is left', async () => {
  const removed: Contents = {
    takenAt: '2026-12-22T02:00:00.000Z',
    backup: 'snapshot 5e6f7a8b',
    isGone: true,
    release: 'abc',
    amounts: {},
    flaws: {},
  };
  await rememberContents(contentsFile(join(project, 'reports'), 'shop'), { db: [NIGHT, removed] });
  const name =
    'the newest backup is older than snapshot 5e6f7a8b of 2026-12-22 02:00 UTC, which came back before';
  const { exitCode, stdout } = await accept(name, 'order_items', '--because', 'it was broken');
  expect(exitCode).toBe(0);
  const { text } = found('newest-backup-gone', {
    backup: 'snapshot 5e6f7a8b of 2026-12-22 02:00 UTC',
    subject: 'db',
    because: 'it was broken',
  });
  expect(stdout).toContain(`accepted: ${text}`);
  const written = JSON.parse(await readFile(join(project, 'drills/shop.accepted.json'), 'utf8')) as object;
  expect(written).toMatchObject({ changes: [{ name, takenAt: removed.takenAt }, { name: 'order_items' }] });
});

test.for([
  [[], { once: true }],
  [['--recurring'], { recurring: 'events_*' }],
] as const)('a pattern accepts the losses that match, with %j', async ([options, stored]) => {
  const losses = ['events_01', 'events_02', 'orders'].map(
    (name) => ({ kind: 'tables', name, before: 900, now: null, isDoubt: true }) as const,
  );
  await rememberContents(contentsFile(join(project, 'reports'), 'shop'), { db: [{ ...NIGHT, losses }] });
  expect(await accept('db/event_*', ...options, '--because', 'expired')).toMatchObject({ exitCode: 64 });
  expect(await accept('db/events_*', ...options, '--because', 'expired')).toMatchObject({ exitCode: 0 });
  expect(JSON.parse(await readFile(join(project, 'drills/shop.accepted.json'), 'utf8'))).toMatchObject({
    changes: [
      { name: 'events_01', ...stored },
      { name: 'events_02', ...stored },
    ],
  });
});

test('refuses what is not missing, and names what is', async () => {
  await rememberContents(contentsFile(join(project, 'reports'), 'shop'), { db: [NIGHT] });
  const { exitCode, stderr } = await accept('order_item', '--because', 'x');
  expect(exitCode).toBe(64);
  expect(stderr).toContain('no loss of "order_item" is recorded');
  expect(stderr).toContain('Did you mean "order_items"?');
});

test('says where it looked if no drill has found anything', async () => {
  const { exitCode, stderr } = await accept('order_items', '--because', 'x');
  expect(exitCode).toBe(64);
  expect(stderr).toContain(
    'there is nothing to accept, because no results of this drill were found in reports/contents/shop.json',
  );
});

test('accepts what a check of the application found in the last drill', async () => {
  const file = contentsFile(join(project, 'reports'), 'shop');
  const night = { checkedAt: NIGHT.takenAt, usual: {}, sound: [], open: [{ thing: 'web:80', number: 1 }] };
  await rememberCheckNight(file, '/pages', night);
  const { stdout } = await accept('web:80', '--because', 'needs single sign-on');
  expect(stdout).toMatch(/^accepted: web:80\n/);
  expect(JSON.parse(await readFile(join(project, 'drills/shop.accepted.json'), 'utf8'))).toMatchObject({
    changes: [{ of: '/pages', kind: 'flaws', name: 'web:80', before: 0, now: 1, takenAt: NIGHT.takenAt }],
  });
});
