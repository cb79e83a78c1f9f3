// The tests that each application gets: good nights in a row, and a first night for each faulty backup job.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import type { Report } from '../../../../src/pipeline/report/schema.ts';
import { expectVerdict } from '../../../support/expected-finding.ts';
import { needs } from '../../../support/needs.ts';
import { MAIN } from '../../../support/program.ts';
import { replaceIn } from '../../support/damages.ts';
import { initDrill, runDrill } from '../../support/drill.ts';
import { record, repositoryOf } from './record.ts';
import { RESTIC_PASSWORD, type Scenario } from './scenario.ts';

export function testWithManifest(scenario: Scenario): void {
  const options = needs('root', 'restic');

  test(
    'is recovered while users write, and needs at most one `accept` over all its nights',
    options,
    async () => {
      const drill = await openProject(scenario);
      let hasAccepted = false;
      for (let night = 1; night <= (scenario.nights ?? 1); night++) {
        const { report, accept, ...first } = await drill(`night-${night}`);
        let { outcome } = first;
        // A clean-up job may remove most of a table or directory. The owner decides that once.
        const things = listFallen(report);
        if (report.verdict === 'inconclusive' && things.length > 0 && !hasAccepted) {
          process.stderr.write(`${scenario.name}, night ${night}: accept ${things.join(' ')} --recurring\n`);
          hasAccepted = true;
          await accept(things);
          ({ outcome } = await drill(`night-${night}`));
        }
        expect.soft(outcome, `night ${night}`).toMatch(/^recovered: .*(?<!not )compared with production/);
      }
    },
  );

  for (const [title, fault] of Object.entries(scenario.faults))
    test(`is red on a first night with ${title}`, options, async () => {
      // Expectations that hold would only cost a second start on empty volumes. With another database, they may compete for the first sentence.
      const drill = await openProject(scenario, { hasExpectations: fault.job[0] === 'other_database' });
      const { report, json, inFull } = await drill(repositoryOf(fault));
      expectVerdict(report, 'not-recovered', fault.finding);
      if (fault.path === undefined) return;
      expect(inFull).toContain(fault.path);
      expect(json).not.toContain(fault.path);
    });
}

/** Returns what the `accept` commands of the comparisons with production and earlier backups name. */
const listFallen = ({ checks }: Report): string[] =>
  checks
    .flatMap(({ kind, findings = [] }) =>
      kind === 'has-all' || kind === 'matches-production' ? findings : [],
    )
    .flatMap(({ accept = '' }) => / accept \S+ '?(.+?)'? --because/.exec(accept)?.[1] ?? []);

/** Returns a function that drills a recorded repository, and runs `init` on the first one. A failed test keeps the project and its logs. */
async function openProject(scenario: Scenario, { hasExpectations = true } = {}) {
  const recorded = await record(scenario);
  const home = await mkdtemp(join(tmpdir(), `swarm-drill-manifest-${scenario.name}-`));
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(`kept ${home}\n`);
    else await rm(home, { recursive: true });
  });
  const project = join(home, scenario.name);
  await execa('cp', ['--archive', join(recorded, 'clone'), project]);
  await writeFile(join(home, 'backup.env'), `RESTIC_PASSWORD=${RESTIC_PASSWORD}\n`, { mode: 0o600 });
  const store = ['--from', '../backup', ...(scenario.tool === 'restic' ? ['--env', '../backup.env'] : [])];
  const init = async (): Promise<void> => {
    await initDrill(project, { ...scenario, store });
    const file = join(project, `drills/${scenario.name}.drill.yml`);
    if (!hasExpectations) await replaceIn(file, /^expect:.*\n(?: .*\n)+/m, '');
  };
  let initialized: Promise<void> | undefined;

  return async (repository: string) => {
    await execa('cp', [
      '--archive',
      '--no-target-directory',
      join(recorded, repository),
      join(home, 'backup'),
    ]);
    await (initialized ??= init());
    const log = join(home, `${repository}.in-full.log`);
    const result = await runDrill(project, scenario.name, '--in-full', log);
    await writeFile(join(home, `${repository}.log`), result.output);
    if (process.env['SHOW']) process.stderr.write(`${repository}:\n${result.output}\n`);
    const accept = (things: readonly string[]) =>
      execa(
        process.execPath,
        [MAIN, 'accept', scenario.name, ...things, '--recurring', '--because', 'cleaned up'],
        { cwd: project },
      );
    return { ...result, accept, inFull: await readFile(log, 'utf8') };
  };
}
