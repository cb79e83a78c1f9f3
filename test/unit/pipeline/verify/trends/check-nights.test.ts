// The memory of the application's checks has the format that released versions read and write.
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import {
  readCheckNights,
  readMemories,
  rememberCheckNight,
} from '../../../../../src/pipeline/verify/trends/check-nights.ts';
import { openNights } from '../../../../support/past.ts';
import { openReleasedProject } from '../../../../support/released.ts';

test('a night is written with the fields of a backup, and read back unchanged', async () => {
  const { file } = await openNights();
  const night = {
    checkedAt: '2026-12-21T02:00:00.000Z',
    usual: { shop_db: 'runs' },
    sound: ['db'],
    open: [{ thing: 'web', number: 1 }],
  };
  await rememberCheckNight(file, '/services', night);
  expect(await readFile(file, 'utf8')).toBe(
    '{"contents":1,"of":{"/services":[{"takenAt":"2026-12-21T02:00:00.000Z","backup":"","release":"","amounts":{},"flaws":{"db":0},"losses":[{"kind":"flaws","name":"web","before":0,"now":1}],"definitions":{"shop_db":"runs"}}]}}\n',
  );
  expect(await readCheckNights(file, '/services')).toEqual([night]);
});

test('the nights of checks and the backups in a file of 1b8b5ce4 are told apart', async () => {
  await using photos = await openReleasedProject('1b8b5ce4');
  const usual = { photos_db: 'runs', photos_web: 'runs', photos_mailer: 'fails' };
  expect(await readMemories(photos.path('reports/contents/photos.json'))).toMatchObject({
    library: { kind: 'backups' },
    '/services': { kind: 'check', nights: [{ usual }, { usual }] },
  });
});
