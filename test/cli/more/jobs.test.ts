// Drills run in separate processes. These tests need no lab: their engine does not exist, or the drill ends before it asks for one.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startDrillProcess } from '../../../src/runner/jobs/drill-process.ts';
import { DrillPool } from '../../../src/runner/jobs/drill-pool.ts';
import type { DrillEnd } from '../../../src/runner/jobs/messages.ts';
import { completeJournal } from '../../../src/runner/jobs/post-mortem.ts';
import type { TimeLimit } from '../../../src/runner/jobs/time-limit.ts';
import type { RunSettings } from '../../../src/runner/jobs/settings.ts';
import type { Drill } from '../../../src/drill/plan.ts';
import type { Lab } from '../../../src/lab/lab.ts';
import { writeDrillReport, writeRunReport } from '../../../src/pipeline/report/write.ts';
import { seconds } from '../../../src/support/clock.ts';
import { asText, notRecoveredSample } from '../../support/report/samples.ts';
import { ROOT, WITH_SOURCES } from '../../support/program.ts';

const LAB: Lab = {
  host: 'unix:///nowhere/docker.sock',
  kind: 'engine',
  description: 'an engine that does not exist',
  images: [],
  template: 'none',
  async [Symbol.asyncDispose]() {},
};

/** For what happens within moments, in milliseconds: a busy machine may take that long, and a test a little longer. */
const LONGEST = 50_000;

/** Below the project, where its package can be imported by its name. */
let home: string;
/** Of a run: the links of a report are made next to it. */
let directory: string;
beforeEach(async () => {
  await mkdir(join(ROOT, 'reports'), { recursive: true });
  home = await mkdtemp(join(ROOT, 'reports', '.jobs-'));
  directory = join(home, 'run');
  await mkdir(directory);
});
afterEach(() => rm(home, { recursive: true }));

const settings = (): RunSettings => ({
  runId: '0123456789abcdef',
  id: 'test',
  directory,
  seed: 's',
  size: 'small',
  keep: false,
  objectives: {},
});

/** A drill that reaches its engine, which is not there. */
const DECLARED = `import { disasters, drill } from 'swarm-drill';
export default drill('a drill', {
  topology: { managers: 1, workers: 0 }, objectives: {},
  seed: async () => ({}), backup: async () => ({}), drift: async () => {},
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  restore: async () => ({}), verify: () => [],
});
`;

/** The program has not imported its file, so that what is in there happens in the process of the drill only. */
async function drill(name: string, before = ''): Promise<Drill> {
  const file = join(home, `${name}.drill.ts`);
  await writeFile(file, `${before}\n${DECLARED}`);
  return {
    name,
    title: name,
    file,
    plan: { kind: 'unloaded', topology: { managers: 1, workers: 0 }, objectives: {} },
  };
}

function runnerFor(drills: readonly Drill[], jobs = 2, limit?: TimeLimit) {
  const printed: string[] = [];
  const engine = { lab: LAB, address: LAB.host, machine: 'here', slots: jobs };
  const print = (text: string): void => void printed.push(text);
  return {
    printed,
    runner: new DrillPool({ drills, engines: [engine], jobs, limit, run: settings(), print }),
  };
}

const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

async function reasons(): Promise<Record<string, string>> {
  const { drills } = await writeRunReport(directory);
  return Object.fromEntries(drills.map(({ name, verdict, reason }) => [name, `${verdict}: ${reason}`]));
}

test('a drill that is killed, exits or throws is inconclusive with the reason, and the others run to their end', async () => {
  const drills = [
    await drill('killed', "process.kill(process.pid, 'SIGKILL');"),
    await drill('exits', "console.log('about to exit'); process.exit(3);"),
    await drill('throws', "throw new Error('no such module');"),
  ];
  const { runner, printed } = runnerFor(drills, 3);
  await runner.run();
  expect(await reasons()).toEqual({
    killed: 'inconclusive: the drill process was killed by SIGKILL',
    exits: 'inconclusive: the drill process ended with exit code 3',
    throws: expect.stringContaining("throws.drill.ts can't be loaded: no such module") as string,
  });
  expect(printed).toContain('exits: about to exit');
});

test('an engine that does not answer gets no more drills, and those that waited say why', async () => {
  const { runner, printed } = runnerFor([await drill('first'), await drill('second')], 1);
  await runner.run();
  expect(await reasons()).toEqual({
    first: expect.stringContaining(
      'inconclusive: the drill could not finish its provision phase: ',
    ) as string,
    second: expect.stringContaining(
      'not started: no Docker engine is reachable any more (unix:///nowhere',
    ) as string,
  });
  expect(printed.join('\n')).toContain(
    'the engine at unix:///nowhere/docker.sock does not respond, so no more drills will start there',
  );
});

test('a drill whose end can’t be written, as on a full disk, ends no other one, and is recorded when there is room', async () => {
  const path = join(directory, 'unwritable');
  const unwritable = `import { writeFileSync } from 'node:fs';
    writeFileSync(${JSON.stringify(path)}, 'a file where its directory should be');
    process.exit(3);`;
  const full = join(directory, 'the-disk-is-full');
  await writeFile(full, '');
  const untilRoom = `import { existsSync } from 'node:fs';
    import { setTimeout as sleep } from 'node:timers/promises';
    while (existsSync(${JSON.stringify(full)})) await sleep(20);`;
  const { runner, printed } = runnerFor([
    await drill('unwritable', unwritable),
    await drill('other', untilRoom),
  ]);
  const running = runner.run();
  await expect
    .poll(() => printed.join('\n'), { timeout: LONGEST })
    .toContain("unwritable: the result can't be recorded yet: EEXIST");
  await rm(path);
  await rm(full);
  await running;
  expect(await reasons()).toEqual({
    unwritable: 'inconclusive: the drill process ended with exit code 3',
    other: expect.stringContaining(
      'inconclusive: the drill could not finish its provision phase: ',
    ) as string,
  });
});

test('a run that is stopped starts no other drill', async () => {
  const { runner } = runnerFor([await drill('first'), await drill('second')], 1);
  const running = runner.run();
  runner.stop();
  await running;
  expect((await reasons())['second']).toBe('inconclusive: not started: the run was stopped');
});

const ON_SHARED_SEED = {
  reasonToSeed: { text: 'it did not recover with the shared seed (3 rows differ)', isSilentFault: true },
};

/** A drill that has failed, and reports it when the run is stopped. @param end what it adds to its last message */
const failsWith = (end: object): Promise<Drill> =>
  drill(
    'total-loss',
    `import { mkdirSync, writeFileSync } from 'node:fs';
    const folder = ${JSON.stringify(join(directory, 'total-loss'))};
    mkdirSync(folder, { recursive: true });
    writeFileSync(folder + '/journal.jsonl', ${JSON.stringify(asText(notRecoveredSample()))});
    const end = { kind: 'reported', verdict: 'not-recovered', ...${JSON.stringify(end)} };
    await new Promise(() => {
      process.on('message', ({ type }: any) => type === 'stop' && process.send?.(end, () => process.exit(0)));
      console.log('has failed');
    });`,
  );

test.for([
  [
    'on the shared seed is inconclusive',
    ON_SHARED_SEED,
    /^inconclusive: no second attempt, because the run was stopped.* shared seed \(3 rows differ\)$/,
  ],
  [
    'by the load of others is inconclusive',
    { slow: { reason: 'RTO missed', others: ['wiki'] } },
    /^inconclusive: no second attempt, because the run was stopped.* missed its RTO beside wiki$/,
  ],
  ['that needs no second attempt stays red', {}, /^not-recovered: /],
] as const)('in a run that is stopped, a failure %s', async ([, end, reason]) => {
  const { runner, printed } = runnerFor([await failsWith(end)], 1);
  const running = runner.run();
  await expect.poll(() => printed, { timeout: LONGEST }).toContain('has failed');
  runner.stop();
  await running;
  expect((await reasons())['total-loss']).toMatch(reason);
});

test('a drill writes down which others run on its machine', async () => {
  const untilSecondRuns = `import { existsSync } from 'node:fs';
    import { setTimeout as sleep } from 'node:timers/promises';
    while (!existsSync(${JSON.stringify(join(directory, 'second/journal.jsonl'))})) await sleep(20);`;
  const { runner } = runnerFor([await drill('first', untilSecondRuns), await drill('second')]);
  await runner.run();
  const { drills } = await writeRunReport(directory);
  const seen = drills.map(({ name, sideBySide }) => [
    name,
    ...new Set(sideBySide?.intervals.flatMap(({ others }) => others)),
  ]);
  expect(seen).toContainEqual(['second', 'first']);
});

test('kills a drill whose code never yields', async () => {
  const printed = Promise.withResolvers<string>();
  const hung = startDrillProcess({
    drill: await drill('hung', "console.log('hung'); for (;;);"),
    lab: LAB,
    run: settings(),
    print: printed.resolve,
  });
  expect(await printed.promise).toBe('hung');
  hung.stop({ reason: 'the drill was stopped' });
  expect(await Promise.race([hung.ended, sleep(500, 'still there')])).toBe('still there');
  hung.kill();
  expect(await hung.ended).toEqual<DrillEnd>({
    kind: 'died',
    reason: 'the drill process was killed by SIGKILL',
  });
});

test('a drill that hangs is killed after its limit, and the run goes on', async () => {
  const drills = [await drill('hangs', 'for (;;);'), await drill('next')];
  const { runner } = runnerFor(drills, 1, { drill: seconds(3), stopping: seconds(0.5) });
  await runner.run();
  expect(await reasons()).toEqual({
    hangs: 'inconclusive: the drill timed out after 3.0 s; it did not end within 500 ms, and was killed',
    next: expect.stringContaining('not started: no Docker engine is reachable any more') as string,
  });
});

test('what a drill started ends with it', async () => {
  const printed = Promise.withResolvers<string>();
  const orphaning = `import { spawn } from 'node:child_process';
    const child = spawn('sleep', ['1000'], { stdio: 'inherit' });
    child.once('spawn', () => { console.log(child.pid); process.kill(process.pid, 'SIGKILL'); });`;
  const { ended } = startDrillProcess({
    drill: await drill('orphaning', orphaning),
    lab: LAB,
    run: settings(),
    print: printed.resolve,
  });
  expect(await ended).toEqual<DrillEnd>({
    kind: 'died',
    reason: 'the drill process was killed by SIGKILL',
    hint: expect.stringContaining('memory'),
  });
  const child = Number(await printed.promise);
  await expect.poll(() => isAlive(child), { timeout: LONGEST }).toBe(false);
});

test('a drill whose code never yields dies with the program', async () => {
  const { file } = await drill('orphan', 'console.log(`pid ${process.pid}`); for (;;);');
  const options = JSON.stringify({ drill: { name: 'orphan', file }, lab: LAB, run: settings() });
  const starter = `import { startDrillProcess } from '${ROOT}/src/runner/jobs/drill-process.ts';
    startDrillProcess({ ...${options}, print: (line) => console.log(line) });`;
  const program = spawn(process.execPath, [...WITH_SOURCES, '--input-type=module', '--eval', starter], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const pid = await new Promise<number>((done) =>
    program.stdout.on('data', (text) => done(Number(/pid (\d+)/.exec(String(text))?.[1]))),
  );
  expect(isAlive(pid)).toBe(true);
  program.kill('SIGKILL');
  await expect.poll(() => isAlive(pid), { timeout: LONGEST }).toBe(false);
});

test('the journal of a drill that died gets the reason, and keeps what was recorded', async () => {
  const cut = asText(notRecoveredSample().filter(({ t }) => t < 80))
    .trimEnd()
    .slice(0, -5);
  await mkdir(join(directory, 'total-loss'));
  await writeFile(join(directory, 'total-loss', 'journal.jsonl'), cut);
  const completed = await completeJournal({
    end: { reason: 'the drill process was killed by SIGKILL' },
    drill: 'total-loss',
    run: settings(),
    lab: LAB,
    isReachable: false,
  });
  expect(completed).toBe(true);
  expect(await writeDrillReport(join(directory, 'total-loss'))).toMatchObject({
    verdict: 'inconclusive',
    failure: { phase: 'restore', blame: 'harness', reason: 'the drill process was killed by SIGKILL' },
    title: 'total loss: the ledger comes back from the off-site backup',
    damagedLines: 1,
    complete: false,
  });
  const text = await readFile(join(directory, 'total-loss', 'journal.jsonl'), 'utf8');
  expect(text.startsWith(`${cut}\n`)).toBe(true);
});
