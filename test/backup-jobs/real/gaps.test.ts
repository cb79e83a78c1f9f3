// A backup job that exits with code 0 but misses data is red, and the reason begins with the lost data.
import { beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { drillAll, projectsDirectory, type Run } from './support/drill.ts';
import { JOBS } from './support/jobs.ts';
import { writeProject } from './support/write-project.ts';

const directory = await projectsDirectory();

for (const job of JOBS)
  describe(job.name, needs('root', ...job.needs), () => {
    let run: Run;

    beforeAll(async () => {
      const projects = await Promise.all(
        Object.keys(job.gaps).map((gap) => writeProject(directory, job, gap)),
      );
      run = await drillAll(directory, projects);
    });

    test.for(Object.entries(job.gaps))('names the lost data: %s', async ([gap, { lost }]) => {
      const { verdict, reason } = await run.readReport(`${job.name}-${gap}`);
      const [firstSentence] = reason.split(/\.\s|\n/);
      expect(verdict, reason).toBe('not-recovered');
      expect(firstSentence).toMatch(lost);
    });
  });
