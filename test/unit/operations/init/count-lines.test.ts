import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { parseCounts } from '../../../../src/pipeline/verify/trends/counts-file.ts';
import type { ServiceFacts, StackFacts } from '../../../../src/project/compose/facts.ts';
import { countLines } from '../../../../src/operations/init/count-lines.ts';

const db = { name: 'db', fullName: 'shop_db', database: 'postgres', environment: {} } as ServiceFacts;
const stack = { name: 'shop', files: [], services: [db], volumes: [] } as Partial<StackFacts> as StackFacts;

test.for(["it's $(touch MARK) Ann's", 'say "hi"', '" system("touch MARK") "', 'back\\slash `touch MARK`'])(
  'counts the folder %s, and runs no part of its name',
  async (name) => {
    const home = await mkdtemp(join(tmpdir(), 'swarm-drill-counts-'));
    onTestFinished(() => rm(home, { recursive: true }));
    const folder = join(home, name);
    await mkdir(join(folder, '2026'), { recursive: true });
    for (const file of ['top', '2026/one', '2026/two\nlines']) await writeFile(join(folder, file), 'x');

    const [, line = ''] = countLines(stack, { db: {}, [folder]: { files: '/' } });
    await execa('sh', ['-ec', line], { cwd: home, env: { dump: 'shop' } });

    const text = await readFile(join(home, 'shop.counts'), 'utf8');
    const { counted } = parseCounts(text, { file: 'shop.counts', service: 'db', volumes: [folder] });
    expect(counted[folder]?.amounts).toEqual({ folders: { '.': 1, '2026': 2 } });
    expect(existsSync(join(home, 'MARK'))).toBe(false);
  },
);

test.for([
  ['today', '1200\tuploads\n3 uploads/\n5 uploads/2026\n'],
  ['release 0.1.0', '1200\tuploads\n      3 uploads\n      5 uploads/2026\n'],
] as const)('tells a table from a volume of the same name in the lines of %s', ([, text]) => {
  expect(parseCounts(text, { file: 'shop.counts', service: 'db', volumes: ['uploads'] }).counted).toEqual({
    db: { amounts: { tables: { uploads: 1200 } }, flaws: {} },
    uploads: { amounts: { folders: { '.': 3, '2026': 5 } }, flaws: {} },
  });
});

test('writes a line for an empty folder, too', async () => {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-counts-'));
  onTestFinished(() => rm(home, { recursive: true }));
  const folder = join(home, 'uploads');
  await mkdir(folder);
  const [, line = ''] = countLines(stack, { db: {}, [folder]: { files: '/' } });
  await execa('sh', ['-ec', line], { cwd: home, env: { dump: 'shop' } });
  expect(await readFile(join(home, 'shop.counts'), 'utf8')).toBe(`0 ${folder}/\n`);
});
