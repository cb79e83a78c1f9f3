// A drill is named after its file, validated when it is declared, and passed to a runner.
import { expect, test } from 'vitest';
import { seconds } from '../../../src/support/clock.ts';
import { declaredDrills, drill, onDrillDeclared } from '../../../src/drill/drill.ts';
import type { Plan } from '../../../src/drill/plan.ts';
import { forgetWorkloads, registerWorkload } from '../../../src/drill/workload-defaults.ts';

const unused = (): never => {
  throw new Error('a drill that is only declared must not run');
};
const plan: Plan = {
  topology: { managers: 1, workers: 0 },
  objectives: {},
  seed: unused,
  baseline: unused,
  backup: unused,
  drift: unused,
  disaster: unused,
  restore: unused,
  verify: unused,
};

test('is named after the file that declares it', () => {
  expect(drill('a title', plan)).toMatchObject({
    name: 'drill',
    title: 'a title',
    file: import.meta.filename,
  });
});

test('is registered and passed to the runner, and not run', () => {
  const seen: string[] = [];
  onDrillDeclared(({ title }) => seen.push(title));
  const declared = drill('declared', plan);
  expect(seen).toEqual(['declared']);
  expect(declaredDrills().at(-1)).toBe(declared);
});

test.each([
  [{ topology: { managers: 0, workers: 0 } }, 'expected 1 to 7 managers, got 0'],
  [{ topology: { managers: 8, workers: 0 } }, 'expected 1 to 7 managers, got 8'],
  [{ topology: { managers: 1, workers: 10.5 } }, 'expected 0 to 10 workers, got 10.5'],
  [{ objectives: { rto: seconds(0) } }, 'expected an RTO above 0 seconds, got 0'],
  [{ engineVersion: 29 as never }, 'expected a Docker version like 29, 28.5 or 29.1.3 as a string, got 29'],
  [
    { otherEngineVersions: ['29' as const, 'latest' as never] },
    'expected a Docker version like 29, 28.5 or 29.1.3 as a string, got "latest"',
  ],
  [
    { tags: ['smoke' as const, 'hourly' as never] },
    'expected tags (any of smoke, nightly, weekly), got [smoke, hourly]',
  ],
  [
    { runsAlone: ' ' },
    '`runsAlone` must be a text that explains why no other drill may run at the same time, got " "',
  ],
  [
    { runsAlone: true as never },
    '`runsAlone` must be a text that explains why no other drill may run at the same time, got "true"',
  ],
])('refuses an invalid plan: %j', (wrong, message) => {
  expect(() => drill('wrong', { ...plan, ...wrong })).toThrow(
    expect.objectContaining({ message, blame: 'usage' }),
  );
});

test.each([
  [['drift'], 'drill drill: phase `drift` is missing'],
  [['seed', 'verify'], 'drill drill: phases `seed`, `verify` are missing'],
])('refuses a plan without %j', (phases, message) => {
  const incomplete = { ...plan, ...Object.fromEntries(phases.map((phase) => [phase, undefined])) };
  expect(() => drill('incomplete', incomplete)).toThrow(expect.objectContaining({ message, blame: 'usage' }));
});

test('accepts a plan without its optional phases', () => {
  const { baseline: _baseline, ...required } = plan;
  expect(drill('no more than required', required).plan).toMatchObject(required);
});

test("takes topology and images from the file's only stack", ({ onTestFinished }) => {
  onTestFinished(forgetWorkloads);
  const { topology, ...short } = plan;
  const workload = { topology: { managers: 1, workers: 2 }, images: [{ name: 'shop', archives: [] }] };
  registerWorkload(import.meta.filename, workload);
  expect(drill('defaults', short).plan).toMatchObject(workload);
  expect(drill('explicit', { ...plan, images: [] }).plan).toMatchObject({ topology, images: [] });
  registerWorkload(import.meta.filename, workload);
  expect(() => drill('two stacks', short)).toThrow('`topology` is missing');
});
