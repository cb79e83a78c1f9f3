// The four real backup jobs with `disaster: all`: the same verdicts in each of SWARM_DRILL_REPEATS runs, and red only for real flaws.
import { appendFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { drillAll, projectsDirectory } from '../backup-jobs/real/support/drill.ts';
import { BLOG, JOBS } from '../backup-jobs/real/support/jobs.ts';
import { writeProject } from '../backup-jobs/real/support/write-project.ts';
import { codesOf } from '../support/findings.ts';
import { needs } from '../support/needs.ts';

const REPEATS = Number(process.env['SWARM_DRILL_REPEATS'] ?? 1);

/** What each drill of a job ends with: its verdict or, if it is red, its first finding. */
const EXPECTED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  shop: {},
  // Their compose files have no `restart`.
  blog: { 'blog.power-cut': 'not-restarted' },
  wiki: { 'wiki.power-cut': 'not-restarted' },
  gitea: {},
};

const directory = await projectsDirectory();

for (const job of JOBS)
  test(`${job.name} has the same verdicts each time`, needs('root', ...job.needs), async () => {
    const project = await writeProject(directory, job);
    await appendFile(project.drillFile, 'disaster: all\n');
    for (let turn = 0; turn < REPEATS; turn++) {
      const { readReport } = await drillAll(project.path, [project]);
      const entries = await readdir(join(project.path, 'reports/latest'), { withFileTypes: true });
      const reports = await Promise.all(
        entries
          .filter((one) => one.isDirectory() && one.name.startsWith(job.name))
          .map(({ name }) => readReport(name)),
      );
      expect(reports.length).toBeGreaterThanOrEqual(5);
      const others = reports.filter(({ verdict }) => verdict !== 'recovered');
      expect
        .soft(
          Object.fromEntries(others.map((one) => [one.name, codesOf(one)[0] ?? one.verdict])),
          others.map(({ name, reason }) => `${name}: ${reason}`).join('\n'),
        )
        .toEqual(EXPECTED[job.name]);
    }
  });

test(
  'with a runbook, `all` has the total loss and the failures that restore nothing',
  needs('root'),
  async () => {
    const project = await writeProject(directory, BLOG, 'runbook');
    await appendFile(project.drillFile, 'disaster: all\n');
    const { readReport } = await drillAll(project.path, [project]);
    const reports = await Promise.all(
      ['', '.stack-removed', '.power-cut'].map((suffix) => readReport(project.name + suffix)),
    );
    expect(
      reports.map(({ verdict }) => verdict),
      reports.map(({ reason }) => reason).join('\n'),
    ).toEqual(['recovered', 'recovered', 'not-recovered']);
    expect(reports[0]?.job?.disaster?.skipped).toContainEqual({
      name: 'volume-removed',
      reason: expect.stringContaining('runbook'),
    });
  },
);
