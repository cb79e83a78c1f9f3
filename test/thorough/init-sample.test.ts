// What `init` asks and writes for each runbook and job of test/init/. init/sample.test.ts drills some of these files.
import { readFile } from 'node:fs/promises';
import { afterAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { answerInit } from '../init/answer-init.ts';
import { JOBS } from '../init/jobs.ts';
import { RUNBOOKS } from '../init/runbooks.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { needs } from '../support/needs.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

describe.for([
  ['runbooks', RUNBOOKS],
  ['jobs', JOBS],
] as const)('%s', needs('sqlite3', 'Postgres', 'MariaDB'), ([, cases]) => {
  test('get the recorded questions and drills', async () => {
    for (const [name, one] of Object.entries(cases)) {
      const { file, asked } = await answerInit(shop, name, one);
      const text = (await readFile(file, 'utf8')).replaceAll(shop.path, '');
      expect
        .soft({ asked: asked.map(({ about }) => about), drill: parse(text) as unknown })
        .toMatchSnapshot(name);
    }
  });
});
