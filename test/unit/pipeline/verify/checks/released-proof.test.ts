// The proof that a released version wrote next to a drill, that its expectations need the data, still counts for the same drill: nothing is
// started on empty volumes again.
import { readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { openReleasedProject } from '../../../../support/released.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import { withPlainDigests } from '../../../../../src/support/redaction/shown-text.ts';
import { isShownAs } from '../../../../../src/formats/expectation-names.ts';
import type { CheckResult } from '../../../../../src/model/check.ts';
import { readStacks, type Session } from '../../../../../src/pipeline/deploy/session.ts';
import { BackupDrill } from '../../../../../src/project/drill-file/definition.ts';
import { toQuestion } from '../../../../../src/pipeline/verify/expect/questions.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';
import { needsData } from '../../../../../src/pipeline/verify/checks/without-data.ts';
import { parseYaml } from '../../../../../src/support/yaml.ts';

let project: Awaited<ReturnType<typeof openReleasedProject>>;
beforeEach(async () => {
  project = await openReleasedProject('31c85e4');
});
afterEach(() => project[Symbol.asyncDispose]());

interface Image {
  readonly reference: string;
  readonly digest: string;
}

/**
 * Makes the check as after a restore that met every expectation, without a swarm to ask again.
 * @param images of the lab; undefined if nobody can ask for them
 */
async function prove(of = project, images?: readonly Image[]): Promise<CheckResult | undefined> {
  const file = of.path('drills/shop.drill.yml');
  const drill = parseYaml(BackupDrill, await readFile(file, 'utf8'), { name: file, hint: '' });
  const swarm = images && { lab: { images } };
  const session = { ...(await readStacks(drill, dirname(file))), swarm } as unknown as Session;
  const questions = drill.expect.map((one) => toQuestion(one, session, { backupAt: new Date() }));
  const answers = questions.map((question) => ({ question, reply: { holds: true, found: '' }, seconds: 1 }));
  const [check] = needsData(
    { session, questions, answers, found: { externals: [] } } as unknown as RestoredStacks,
    { drillFile: file, reports: undefined },
  );
  return check && runCheck(check);
}

test('a released proof counts, and names the expectations that hold without any data', async () => {
  const { holds } = JSON.parse(await readFile(project.path('drills/shop.proof.json'), 'utf8')) as {
    holds: string[];
  };
  const { result, excluded } = (await prove()) ?? {};
  expect(result).toBe('pass');
  const now = excluded?.map(({ what }) => what.replace(/ holds without any data$/, '')) ?? [];
  expect(now).toHaveLength(holds.length);
  for (const [index, name] of now.entries())
    expect(isShownAs(withPlainDigests(name), holds[index] ?? ''), name).toBe(true);
  expect(now).toContain('web:8080/ answers with status 200');
  expect(now.join()).not.toMatch(/crm-password|made for|Welcome/);
});

test('so does that of the version after it', async () => {
  await using next = await openReleasedProject('3849aa63');
  expect(await prove(next)).toMatchObject({ result: 'pass', compared: 2, excluded: [] });
});

test('that of 3110a09c counts with the same images, and no others', async () => {
  await using next = await openReleasedProject('3110a09c');
  const report = await readFile(next.path('reports/latest/shop/report.json'), 'utf8');
  const { images } = (JSON.parse(report) as { environment: { images: Image[] } }).environment;
  expect(await prove(next, images)).toMatchObject({ result: 'pass', compared: 2, excluded: [] });
  const others = images.map((image) => ({ ...image, digest: 'sha256:another' }));
  expect(await prove(next, others)).toMatchObject({ result: 'unproven' });
});

test.for(['drills/shop.drill.yml', 'deploy/shop.yml'])('it ends with a change of %s', async (name) => {
  const file = project.path(name);
  await writeFile(file, `${await readFile(file, 'utf8')}# changed\n`);
  expect(await prove()).toMatchObject({ result: 'unproven' });
});
