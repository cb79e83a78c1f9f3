// Writes the fixture projects with all their gaps and variants, for debugging, and prints their drill files:
//   node --import ./test/support/typescript/register.mjs test/backup-jobs/real/write.ts <directory> [job...]
import { resolve } from 'node:path';
import { JOBS } from './support/jobs.ts';
import { writeProject } from './support/write-project.ts';

const [directory, ...names] = process.argv.slice(2);
if (directory === undefined) throw new Error('usage: write.ts <directory> [job...]');

for (const job of JOBS.filter(({ name }) => names.length === 0 || names.includes(name)))
  for (const change of [undefined, ...(job.gaps ? ['gaps'] : []), ...Object.keys(job.variants ?? {})]) {
    const { drillFile } = await writeProject(resolve(directory), job, change);
    process.stdout.write(`${drillFile}\n`);
  }
