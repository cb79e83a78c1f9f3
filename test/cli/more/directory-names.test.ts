// A volume has a directory for each user. No stored file names one, and histories and acceptances continue all the same.
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Accepted } from '../../../src/model/contents.ts';
import type { RestoredStacks } from '../../../src/pipeline/verify/checks/restored.ts';
import { writeAccepted } from '../../../src/pipeline/verify/trends/accepted.ts';
import { countFiles } from '../../../src/pipeline/verify/trends/count-files.ts';
import { contentsFile, rememberContents } from '../../../src/pipeline/verify/trends/remembered.ts';
import { MAIN } from '../../support/program.ts';

const [ANN, BOB, EVE] = ['ann.planted@clinic.invalid', 'bob.planted@clinic.invalid', 'eve planted'];

let project: string;
const drillFile = (): string => join(project, 'drills/shop.drill.yml');
const historyFile = (): string => contentsFile(join(project, 'reports'), 'shop');

beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-names-'));
  await mkdir(join(project, 'drills'));
  await writeFile(join(project, 'shop.yml'), 'services: { db: { image: postgres:17 } }\n');
  await writeFile(drillFile(), 'stack: { shop: ../shop.yml }\n');
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(project, { recursive: true });
});

const entriesOf = (directories: readonly string[]) =>
  directories.flatMap((name) =>
    Array.from({ length: 20 }, (_, index) => ({
      path: `${name}/${index}.txt`,
      type: 'file',
      bytes: 9,
      uid: 0,
      gid: 0,
      mode: 0o644,
    })),
  );
const timeOf = (day: number): Date => new Date(Date.UTC(2026, 0, day));

/** Forgets all that the modules know, as a new process would. @param machine names its cache directory */
function startProcess(machine: string): void {
  vi.resetModules();
  vi.stubEnv('CI', machine === 'laptop' ? '' : 'true');
  vi.stubEnv('SWARM_DRILL_CACHE', join(project, `cache-${machine}`));
}

/** Drills a mirror, which has no earlier backup. By default each night has a new machine, as in CI. */
async function drill(day: number, directories: readonly string[], machine = String(day)) {
  startProcess(machine);
  const { hasAllOfBefore } = await import('../../../src/pipeline/verify/checks/changes.ts');
  const { runCheck } = await import('../../../src/drill/run-check.ts');
  const { PERSON } = await import('../../../src/terminal/audience.ts');
  const entries = entriesOf(directories);
  const item = {
    changedAt: timeOf(day),
    kind: 'directory',
    entries,
    pointName: `night ${day}`,
    beside: async () => undefined,
    earlier: () => [],
  };
  const target = { kind: 'files', name: 'data', path: '/data', from: { directory: '/mirror' } };
  const checks = hasAllOfBefore(
    {
      found: { stored: [{ target, item, store: {} }] },
      data: { entries: new Map([['data', { counted: countFiles(entries) }]]) },
      servers: new Map(),
      session: { stacks: [], leftOut: new Set() },
    } as unknown as RestoredStacks,
    { drillFile: drillFile(), reports: join(project, 'reports') },
  );
  const [check] = await Promise.all(checks.map((one) => runCheck(one)));
  const published = JSON.stringify(check);
  expect(published + (await readFile(historyFile(), 'utf8'))).not.toContain('planted');
  return { result: check?.result, published, inTerminal: PERSON.show(published) };
}

const accept = (machine: string, ...args: string[]) =>
  execa(process.execPath, [MAIN, 'accept', 'shop', ...args, '--because', 'left', '--by', 'Ada'], {
    cwd: project,
    env: { SWARM_DRILL_CACHE: join(project, `cache-${machine}`) },
  });

/** As an older release stored it. */
const rememberPlain = (day: number, directories: readonly string[]): Promise<void> =>
  rememberContents(historyFile(), {
    data: [
      {
        ...countFiles(entriesOf(directories)),
        takenAt: timeOf(day).toISOString(),
        backup: 'old',
        release: '',
      },
    ],
  });

const acceptedOf = (name: string, day: number, scope: Partial<Accepted>): Accepted => {
  const at = timeOf(day).toISOString();
  return {
    of: 'data',
    kind: 'folders',
    name,
    before: 20,
    now: null,
    takenAt: at,
    at,
    because: 'left',
    by: 'Ada',
    ...scope,
  };
};

test.for(['the printed command', 'its name'])(
  'reports a lost directory on new machines, until it is accepted with %s',
  async (how) => {
    await drill(1, [ANN, BOB, EVE, 'avatars']);
    expect(await drill(2, [ANN, BOB, EVE, 'avatars'])).toMatchObject({ result: 'pass' });
    await drill(3, [ANN, BOB, 'avatars']);
    const { result, published } = await drill(4, [ANN, BOB, 'avatars']);
    expect(result).toBe('fail');
    const [, printed = ''] = /accept shop '?(data\/@[\da-f]{10})/.exec(published) ?? [];
    expect(await readdir(project)).not.toContain('cache-4');
    await accept('laptop', how === 'its name' ? `data/${EVE}` : printed);
    expect(await readFile(join(project, 'drills/shop.accepted.json'), 'utf8')).not.toContain('planted');
    expect(await drill(5, [ANN, BOB, 'avatars'])).toMatchObject({ result: 'pass' });
    expect(await drill(6, [ANN, 'avatars'])).toMatchObject({ result: 'fail' });
  },
);

test('names a vanished directory in a terminal, from a private file of the machine', async () => {
  await drill(1, [ANN, BOB, 'avatars'], 'laptop');
  const { inTerminal } = await drill(2, [ANN], 'laptop');
  expect(inTerminal).toContain(`folder ${BOB} (data)`);
  expect(inTerminal).toContain('folder avatars (data)');
  // A name may contain anything, so it is never put into a command.
  expect(inTerminal).toMatch(/accept shop '?data\/@[\da-f]{10}/);
  expect((await stat(join(project, 'cache-laptop/directory-names.json'))).mode & 0o777).toBe(0o600);
  expect((await accept('laptop', 'data/bob.*')).stdout).toMatch(/accepted: folder …[\da-f]{10} \(data\)/);
});

test('continues a history and an acceptance that have plain names', async () => {
  await rememberPlain(1, [ANN, BOB, EVE]);
  await writeAccepted(drillFile(), [acceptedOf(EVE, 2, { once: true })]);
  expect(await drill(2, [ANN, BOB])).toMatchObject({ result: 'pass' });
  expect(await drill(3, [ANN, BOB])).toMatchObject({ result: 'pass' });
  expect(await drill(4, [ANN])).toMatchObject({ result: 'fail' });
});

test('applies a pattern to a vanished directory of which only the id is known', async () => {
  await writeAccepted(drillFile(), [acceptedOf('gone@clinic.invalid', 1, { recurring: '*@clinic.invalid' })]);
  await drill(1, [ANN, BOB, EVE]);
  expect(await drill(2, [ANN, EVE])).toMatchObject({ result: 'pass' });
  expect(await drill(3, [ANN])).toMatchObject({ result: 'fail' });
});

test('applies an acceptance of 0.4.0 to the oldest directory of a series, and to no other', async () => {
  const months = (...numbers: number[]): string[] => numbers.map((number) => `planted-2025-0${number}`);
  await writeAccepted(drillFile(), [acceptedOf('planted-2025-01', 1, {})]);
  await drill(2, months(2, 3, 4, 5));
  expect(await drill(3, months(3, 4, 5))).toMatchObject({ result: 'pass' });
  expect(await drill(4, months(3, 5))).toMatchObject({ result: 'fail' });
});
