// Four backup jobs that know nothing of the drill are green, SWARM_DRILL_REPEATS times in a row.
import { readFile } from 'node:fs/promises';
import { beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { drill, projectsDirectory } from './support/drill.ts';
import { BLOG, JOBS } from './support/jobs.ts';
import { type Project, writeProject } from './support/write-project.ts';

const RUNS = Array.from({ length: Number(process.env['SWARM_DRILL_REPEATS'] ?? 1) }, (_, index) => index + 1);

const directory = await projectsDirectory();

for (const job of JOBS)
  describe(job.name, needs('root', ...job.needs), () => {
    let project: Project;
    beforeAll(async () => {
      project = await writeProject(directory, job);
    });

    test('needs at most 15 lines of YAML', async () => {
      const text = await readFile(project.drillFile, 'utf8');
      expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(15);
    });

    test.for(RUNS)('recovers in run %i', async () => {
      const { exitCode, output, report } = await drill(project);
      expect(exitCode, output).toBe(0);
      expect(report.verdict).toBe('recovered');
      expect(report.topology).toEqual({ managers: 1, workers: job.nodes - 1 });
      for (const name of job.changing ?? [])
        expect(JSON.stringify(report)).toContain(`changed during the backup job: ${name}`);
    });
  });

test("recovers with the team's restore script as the runbook", needs('root'), async () => {
  const { exitCode, output, report } = await drill(await writeProject(directory, BLOG, 'runbook'));
  expect(exitCode, output).toBe(0);
  expect(report.runbooks?.map(({ file }) => file)).toContain('restore.sh');
});
