// Somebody follows the pages of the manual, one after the other, in the project of their sample: each file and command as it is printed.
import { globSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { dumpOfFullShop } from '../own-backup/support/full-shop.ts';
import { ROOT } from '../support/program.ts';
import { SampleProject } from '../support/manual/sample-project.ts';
import { blocksOf, walk } from '../support/manual/walk.ts';
import { needs } from '../support/needs.ts';

/** Their project has only the example: its drills would otherwise be part of every later `run`. */
const ON_EXAMPLE = ['docs/guides/1-first-verdict.md', 'docs/guides/2-backup-job.md'];
const WALKED = [
  'docs/guides/3-last-nights-backup.md',
  'docs/guides/4-every-night.md',
  'docs/guides/5-evidence.md',
  'docs/reference/missing-data.md',
  'docs/reference/runbooks.md',
  'docs/guides/8-real-swarm.md',
  'docs/reference/history.md',
  'docs/guides/6-your-own-scenario.md',
  'docs/reference/typescript.md',
] as const;

test('a reader follows the first guides with the example', needs('root'), async () => {
  await using sample = await SampleProject.create({ nights: 0 });
  await sample.write('project/backups/shop.sql', dumpOfFullShop({ orders: 20_000 }));
  for (const page of ON_EXAMPLE) await walk(page, sample);
});

describe('a reader of the manual', needs('restic'), () => {
  let sample: SampleProject;
  beforeAll(async () => {
    sample = await SampleProject.create();
  });
  afterAll(() => sample[Symbol.asyncDispose]());

  const before: Partial<Record<(typeof WALKED)[number], () => Promise<void>>> = {
    async 'docs/reference/missing-data.md'() {
      await sample.backUp(
        new Date(Date.now() - 3_600_000),
        -36,
        dumpOfFullShop({ orders: 20_120, items: 0 }),
      );
      const { exitCode, stdout } = await sample.run('npx swarm-drill run shop');
      expect(exitCode, stdout).toBe(1);
    },
    async 'docs/reference/runbooks.md'() {
      await sample.backUp(new Date(Date.now() - 1_800_000), 4);
    },
    // Two files can't declare one drill.
    'docs/guides/6-your-own-scenario.md': () =>
      rm(join(sample.home, 'project/drills/shop.drill.yml'), { force: true }),
  };

  test.for(WALKED)('follows %s', async (page) => {
    await before[page]?.();
    await walk(page, sample);
  });
});

test('every other command in the manual says why it is not run', () => {
  const pages = globSync(['*.md', 'docs/**/*.md'], { cwd: ROOT });
  const others = pages.filter((page) => ![...ON_EXAMPLE, ...WALKED].includes(page));
  const open = others.flatMap((page) =>
    blocksOf(page).flatMap(({ language, text, notRun }) =>
      language === 'sh' && notRun === undefined ? `${page}: ${text}` : [],
    ),
  );
  expect(open).toEqual([]);
});
