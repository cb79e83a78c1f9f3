// The run on empty volumes, and the file that keeps its result.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import type { Question } from '../../../../../src/pipeline/verify/expect/question.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';
import { needsData } from '../../../../../src/pipeline/verify/checks/without-data.ts';

const question: Question = {
  claim: 'it should hold',
  name: 'select 1',
  services: [],
  about: ['db'],
  ask: async () => ({ holds: true, found: '1' }),
};
let directory: string;
let commands: string[][];
let containers: { readonly Id: string; readonly Labels: object }[];

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-proof-'));
  await writeFile(join(directory, 'shop.drill.yml'), 'stack: { shop: shop.yml }\n');
  await writeFile(join(directory, 'shop.yml'), 'services: {}\n');
  commands = [];
  containers = [];
});
afterEach(() => rm(directory, { recursive: true }));

const LINE = '- { sql: "select count(*) from TODO-table", in: db, at-least: 1 }';

/** @param mounts of the service whose dump was loaded */
async function run(mounts: readonly object[] = []) {
  const service = {
    name: 'db',
    fullName: 'shop_db',
    image: 'postgres:17',
    database: 'postgres',
    mode: 'replicated',
    mounts,
    configs: [],
    run: '',
    environment: {},
    labels: {},
    ports: [],
  };
  const node = {
    name: 'manager-1',
    engine: {
      volumes: { list: async () => [] },
      services: { list: async () => [] },
      containers: {
        list: async () => containers,
        remove: async (id: string) => void (containers = containers.filter(({ Id }) => Id !== id)),
      },
    },
    exec: async (argv: string[]) => void commands.push(argv),
  };
  const swarm = {
    nodes: [node],
    lab: { images: [] },
    manager: async () => node,
    label: async () => undefined,
    waitForTasks: async () => undefined,
    // The server listens.
    execInTask: async () => '   0: 00000000:1538 00000000:0000 0A 00000000:00000000\n',
  };
  const restored = {
    session: {
      swarm,
      stacks: [{ files: [join(directory, 'shop.yml')], volumes: [], configs: [], services: [service] }],
      nodes: { homes: new Map() },
      leftOut: new Set(),
    },
    targets: [
      { kind: 'dump', database: 'postgres', name: 'db', service, services: ['shop_db'], volumes: [] },
    ],
    found: { swarm: undefined, externals: [] },
    questions: [question],
    state: {},
    answers: [{ question, reply: { holds: true, found: '1' }, seconds: 1 }],
  } as unknown as RestoredStacks;
  const [check] = needsData(restored, { drillFile: join(directory, 'shop.drill.yml'), reports: undefined });
  return check && runCheck(check);
}
const kept = (): string => join(directory, 'shop.proof.json');

test('empties the directory of the node that a database keeps its rows in, and nothing that it only reads', async () => {
  await run([
    { kind: 'bind', source: '/srv/db', target: '/var/lib/postgresql/data', readOnly: false },
    { kind: 'bind', source: '/srv/conf.d', target: '/etc/postgresql', readOnly: true },
  ]);
  expect(commands.map((argv) => argv.at(-1))).toEqual(['/srv/db']);
});

test('waits for no task that takes its time to stop, and would keep its port', async () => {
  const of = (service: string) => ({ 'com.docker.swarm.service.name': service });
  const other = { Id: 'other', Labels: of('tools') };
  containers = [{ Id: 'db', Labels: of('shop_db') }, other];
  await run();
  expect(containers).toEqual([other]);
});

test('names the expectations that passed on empty volumes', async () => {
  using log = vi.spyOn(console, 'log');
  await run();
  expect(log).toHaveBeenCalledWith(
    expect.stringContaining('passed without any data:\n  - entry 1 under `expect`: it should hold\n'),
  );
});

test('is made again when a merge damaged its result, and only then', async () => {
  await run();
  expect(JSON.parse(await readFile(kept(), 'utf8'))).toMatchObject({ proof: 1, holds: ['select 1'] });
  commands = [];
  const conflict = `<<<<<<< HEAD\n${await readFile(kept(), 'utf8')}`;
  await writeFile(kept(), conflict);
  expect(await run()).toMatchObject({
    result: 'unproven',
    reasons: [
      { code: 'expectations-pass-without-data', params: { expectations: 1, proposal: { line: LINE } } },
    ],
  });
  expect(await readFile(kept(), 'utf8')).not.toContain('<<<');
});

test('holds for files that Git checked out with other line ends', async () => {
  await run();
  const before = await readFile(kept(), 'utf8');
  for (const name of ['shop.drill.yml', 'shop.yml']) {
    const text = await readFile(join(directory, name), 'utf8');
    await writeFile(join(directory, name), text.replaceAll('\n', '\r\n'));
  }
  await run();
  expect(await readFile(kept(), 'utf8')).toBe(before);
});

test('counts, too, where its result can’t be kept', async () => {
  await mkdir(kept());
  expect(await run()).toMatchObject({
    reasons: [{ code: 'expectations-pass-without-data' }],
  });
});
