// Records `reports/sample`, `docs/pictures` and the first output in the README. It needs a lab, restic and Chromium:
//   node --import ./test/support/typescript/register.mjs test/support/manual/record-sample.ts
//   UPDATE_SAMPLE=1 npm test -- --project unit --project thorough sample pictures
// In the shop of the manual, last night's backup lacks a table and most pictures. One drill restores it, and another one loses the only node.
import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { dumpOfFullShop } from '../../own-backup/support/full-shop.ts';
import { ROOT, swarmDrill } from '../program.ts';
import { takePicture } from './pictures.ts';
import { SampleProject } from './sample-project.ts';
import { blocksOf } from './walk.ts';

const HOUR_MS = 3_600_000;
const SAMPLE = join(ROOT, 'reports/sample');

await using shop = await SampleProject.create({ nights: 5 });
const [definition] = blocksOf('docs/guides/3-last-nights-backup.md').filter(
  ({ language }) => language === 'yaml',
);
const scenario = blocksOf('docs/guides/6-your-own-scenario.md').find(({ text }) =>
  text.startsWith('// drills/shop.drill.ts\n'),
);
await shop.write('project/drills/shop.drill.yml', definition?.text ?? '');
const run = async (drills: string, expected: number): Promise<void> => {
  const { exitCode, stdout, stderr } = await shop.run(`npx swarm-drill run ${drills} --jobs 1`);
  console.log(stdout);
  if (exitCode !== expected) throw new Error(`expected exit code ${expected}, got ${exitCode}: ${stderr}`);
};
const pageOf = (reports: string, drill: string): Promise<string> =>
  readFile(join(shop.home, reports, 'latest', drill, 'report.html'), 'utf8');
await run('shop', 0);
await takePicture('green-drill', await pageOf('project/reports', 'shop'), 'header');
await shop.write('project/drills/lost-node.drill.ts', scenario?.text ?? '');
await shop.backUp(new Date(Date.now() - HOUR_MS), -36, dumpOfFullShop({ orders: 20_150, items: 0 }));
await run('', 1);
await takePicture('red-drill', await pageOf('project/reports', 'shop'), 'header');
await rm(SAMPLE, { recursive: true, force: true });
for (const drill of ['shop', 'lost-node'])
  for (const part of ['journal.jsonl', 'logs'])
    await cp(join(shop.home, 'project/reports/latest', drill, part), join(SAMPLE, drill, part), {
      recursive: true,
    });

const { stdout } = await swarmDrill('run', 'single-manager', '--reports', join(shop.home, 'built-in'));
await takePicture('first-drill', await pageOf('built-in', 'single-manager'), 'header');
const summary = stdout
  .slice(stdout.indexOf('recovered: single-manager'))
  .replace(/^report: .*\/built-in\//m, 'report: reports/');
const readme = join(ROOT, 'README.md');
await writeFile(
  readme,
  (await readFile(readme, 'utf8')).replace(/^recovered: single-manager[^]*?(?=\n```)/m, () =>
    summary.trimEnd(),
  ),
);
