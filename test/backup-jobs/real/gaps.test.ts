// A backup job that exits with code 0 but misses data is red. Each gap has a finding, and the reason begins with lost data.
import { beforeAll, describe, expect, test } from 'vitest';
import { faultsOf } from '../../support/expected-finding.ts';
import { needs } from '../../support/needs.ts';
import { drillAll, projectsDirectory, type Run } from './support/drill.ts';
import { BLOG, JOBS } from './support/jobs.ts';
import { writeProject } from './support/write-project.ts';

const directory = await projectsDirectory();

const WITH_GAPS = JOBS.filter(({ gaps }) => gaps !== undefined);

const firstSentenceOf = (text: string): string => text.split(/\.\s|\n/)[0] ?? '';

describe('a job with gaps', needs('root', ...WITH_GAPS.flatMap((job) => job.needs)), () => {
  let run: Run;

  beforeAll(async () => {
    const projects = [];
    for (const job of WITH_GAPS) projects.push(await writeProject(directory, job, 'gaps'));
    run = await drillAll(directory, [...projects, await writeProject(directory, BLOG, 'failed-dump')]);
  });

  test.for(WITH_GAPS)('$name names the data that each gap has lost', async ({ name, gaps = {} }) => {
    const report = await run.readReport(`${name}-gaps`);
    expect(report.verdict, report.reason).toBe('not-recovered');
    const faults = faultsOf(report).map(({ text }) => firstSentenceOf(text));
    const losses = Object.values(gaps).map(({ lost }) => lost);
    for (const lost of losses) expect.soft(faults).toContainEqual(expect.stringMatching(lost));
    expect(firstSentenceOf(report.reason)).toMatch(new RegExp(losses.map(({ source }) => source).join('|')));
  });

  test('names the target whose dump has failed in a pipe', async () => {
    const { verdict, reason } = await run.readReport('blog-failed-dump');
    expect(verdict, reason).toBe('not-recovered');
    expect(firstSentenceOf(reason)).toMatch(/\bdb\b/);
  });
});
