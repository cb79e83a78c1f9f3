// Four backup jobs that know nothing of the drill recover from a total loss, or from the loss of one restore target.
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { expectVerdict } from '../../support/expected-finding.ts';
import { needs } from '../../support/needs.ts';
import { drillFailures, projectsDirectory } from './support/drill.ts';
import { BLOG, JOBS } from './support/jobs.ts';
import { writeProject } from './support/write-project.ts';

const directory = await projectsDirectory();

const listRestored = ({ artifacts }: Report) => artifacts.map(({ name }) => name.split(': ')[0]).toSorted();

for (const job of JOBS) {
  const { name, failure, restored } = job;
  test(
    `${name} restores ${restored.join(' and ')} after ${failure}`,
    needs('root', ...job.needs),
    async () => {
      const project = await writeProject(directory, job);
      const lines = (await readFile(project.drillFile, 'utf8')).trimEnd().split('\n');
      expect(lines.length).toBeLessThanOrEqual(15);

      const { exitCode, output, readReport } = await drillFailures(project, [failure]);

      expect(exitCode, output).toBe(0);
      const report = await readReport(failure === 'total-loss' ? name : `${name}.${failure}`);
      expect(report.verdict, report.reason).toBe('recovered');
      expect(listRestored(report)).toEqual(restored);
      expect(report.topology).toEqual({ managers: 1, workers: job.nodes - 1 });
      expect(report.checks.filter(({ kind }) => kind === 'one-moment')).toMatchObject([{ result: 'pass' }]);
      for (const changing of job.changing ?? [])
        expect(JSON.stringify(report)).toContain(`changed during the backup job: ${changing}`);
    },
  );
}

test('a runbook has the total loss, and the failures that restore nothing', needs('root'), async () => {
  const project = await writeProject(directory, BLOG, 'runbook');

  const { readReport } = await drillFailures(project, ['total-loss', 'stack-removed', 'power-cut']);

  const whole = await readReport(project.name);
  expect(whole.verdict, whole.reason).toBe('recovered');
  expect(whole.runbooks?.map(({ file }) => file)).toContain('restore.sh');
  expect(whole.job?.disaster?.skipped).toContainEqual({
    name: 'volume-removed',
    reason: expect.stringContaining('runbook'),
  });
  const removed = await readReport(`${project.name}.stack-removed`);
  expect(removed.verdict, removed.reason).toBe('recovered');
  // Its compose file has no `restart`.
  expectVerdict(await readReport(`${project.name}.power-cut`), 'not-recovered', {
    code: 'not-restarted',
    params: { isProject: true },
  });
});
