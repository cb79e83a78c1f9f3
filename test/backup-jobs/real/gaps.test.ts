// A backup job that exits with code 0 but misses data is red, and the reason begins with the lost data.
import { beforeAll, describe, expect, test } from 'vitest';
import type { Report } from '../../../src/report/schema.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
import { needs } from '../../support/needs.ts';
import { projectsDirectory } from './support/drill.ts';
import { JOBS } from './support/jobs.ts';
import { writeProject } from './support/write-project.ts';

const directory = await projectsDirectory();

for (const job of JOBS)
  describe(job.name, needs('root', ...job.needs), () => {
    let reports: Readonly<Record<string, Report>>;

    // The drills of a job share one lab.
    beforeAll(async () => {
      const projects = await Promise.all(
        Object.keys(job.gaps).map((gap) => writeProject(directory, job, gap)),
      );
      reports = await runDrills(Object.fromEntries(projects.map(({ name, drillFile }) => [name, drillFile])));
    });

    test.for(Object.entries(job.gaps))('names the lost data: %s', ([gap, { lost }]) => {
      const { verdict, reason } = reports[`${job.name}-${gap}`] as Report;
      const [firstSentence] = reason.split(/\.\s|\n/);
      expect(verdict, reason).toBe('not-recovered');
      expect(firstSentence).toMatch(lost);
    });
  });
