// Errors that nobody waits for, in the process of a drill. The drill runs without an engine; its process and its report are real.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { ROOT, swarmDrill, WITH_SOURCES } from '../../support/program.ts';

interface Outcome extends Pick<Report, 'verdict' | 'reason' | 'failure' | 'checks'> {
  /** The line of the statement. */
  readonly place: string;
  readonly printed: string;
}

/** A client with a connection, as libraries have them. */
const LIBRARY = `import { connect as dial } from 'node:net';
export async function query(text) {
  await null;
  throw new Error('no such table: ' + text);
}
const ended = (socket) => new Promise((_, fail) => socket.once('error', fail));
/** Keeps a promise that nobody sees, made while the drill calls it. */
export function connect(port) {
  const socket = dial(port, '127.0.0.1');
  void ended(socket);
  return { close: () => socket.destroy() };
}
/** Keeps one that is made later. */
export function connectLater(port) {
  const socket = dial(port, '127.0.0.1');
  socket.once('connect', () => void ended(socket));
}
`;

/** What a drill's own file may use. */
const OWN = `import { setTimeout as sleep } from 'node:timers/promises';
import { EventEmitter } from 'node:events';
import { connect as dial, createServer } from 'node:net';
import { step, waitUntil } from 'swarm-drill/workload';
import { connect, connectLater, query } from 'client';

/** A server whose other end is destroyed some milliseconds after a client has connected. */
async function breaking() {
  const server = createServer((socket) => setTimeout(() => { socket.resetAndDestroy(); server.close(); }, 20));
  await new Promise((done) => server.listen(0, '127.0.0.1', done));
  return server.address().port;
}
`;

/** One process for all drills: each watches from its beginning. */
const RUNNER = `import { traceOrigins, watchUnhandled } from '${ROOT}/src/runner/jobs/unhandled.ts';
import { InMemoryApplication, outagePlan, runInMemory } from '${ROOT}/test/support/in-memory-drill.ts';

traceOrigins();
const outcomes = [];
for (const name of process.argv.slice(2)) {
  let printed = '';
  console.error = (text) => (printed += text);
  const unhandled = watchUnhandled();
  const { phase, work } = await import('./' + name);
  const plan = { ...outagePlan(new InMemoryApplication()), recoveryPoint: 'latest' };
  const before = plan[phase];
  plan[phase] = async (context) => {
    const value = await before(context);
    await work();
    return value;
  };
  const { verdict, reason, failure, checks } = await runInMemory(plan, {}, undefined, {}, unhandled);
  outcomes.push({ verdict, reason, failure, checks, printed, place: name + ':1' });
}
console.log(JSON.stringify(outcomes));
process.exit(0);
`;

/** In line 1 of its file. */
type Statement = string;

const INCONCLUSIVE: Record<string, Statement> = {
  'a call of swarm-drill without `await`': `step('fill', async () => { throw new Error('no such table'); });`,
  'a call of a library without `await`': `query('orders');`,
  'a call of Node.js without `await`': `fetch('http://127.0.0.1:1/');`,
  'several calls without `await`': `Promise.all([query('orders'), sleep(1)]);`,
  'a call after one that was waited for': `await sleep(5); query('orders');`,
  'a function of its own without `await`': `const fill = async () => { await query('orders'); }; fill();`,
  'a timer': `setTimeout(() => { JSON.parse('no json'); }, 1);`,
  'an asynchronous timer': `setTimeout(async () => { await query('orders'); }, 1);`,
  'an event listener': `const shop = new EventEmitter(); shop.on('sold', () => { JSON.parse('no json'); }); setTimeout(() => shop.emit('sold'), 1);`,
};
const BROKEN_CONNECTIONS: Record<string, Statement> = {
  'a connection that the drill has opened': `dial(await breaking(), '127.0.0.1');`,
  'the connection of a library': `connect(await breaking());`,
  'a connection that a library watches later': `connectLater(await breaking());`,
};
const HANDLED: Record<string, Statement> = {
  caught: `query('orders').catch(() => undefined);`,
  'waited for later': `const filled = query('orders'); await sleep(20); await filled.catch(() => undefined);`,
  'tried again': `let tries = 0; await waitUntil('orders', async () => (++tries > 2 ? { done: true } : query('orders')));`,
};
const LAST_PHASE = `query('orders');`;
const FOLLOWED = `query('orders'); await sleep(20); throw new Error('there are no orders');`;

let outcomes: ReadonlyMap<Statement, Outcome>;
beforeAll(async () => {
  await mkdir(join(ROOT, 'reports'), { recursive: true });
  const home = await mkdtemp(join(ROOT, 'reports', '.unhandled-'));
  await mkdir(join(home, 'node_modules/client'), { recursive: true });
  await writeFile(join(home, 'node_modules/client/package.json'), '{ "type": "module", "main": "index.js" }');
  await writeFile(join(home, 'node_modules/client/index.js'), LIBRARY);
  await writeFile(join(home, 'runner.ts'), RUNNER);
  const short = [INCONCLUSIVE, BROKEN_CONNECTIONS, HANDLED].flatMap((cases) => Object.values(cases));
  const all = [
    ...short.map((statement) => ({ statement, phase: 'seed', pause: 'await sleep(60);' })),
    { statement: FOLLOWED, phase: 'seed', pause: '' },
    { statement: `${LAST_PHASE} `, phase: 'restore', pause: '' },
  ];
  const names = all.map((_, index) => `own-${index}.drill.ts`);
  for (const [index, { statement, phase, pause }] of all.entries())
    await writeFile(
      join(home, names[index] ?? ''),
      `export const work = async () => { ${statement} ${pause} };\nexport const phase = '${phase}';\n${OWN}`,
    );
  const { stdout } = await execa(process.execPath, [...WITH_SOURCES, join(home, 'runner.ts'), ...names], {
    cwd: home,
  });
  const results = JSON.parse(stdout) as Outcome[];
  outcomes = new Map(all.map(({ statement }, index) => [statement, results[index] as Outcome]));
  await rm(home, { recursive: true });
}, 60_000);

const outcomeOf = (statement: Statement): Outcome => {
  const outcome = outcomes.get(statement);
  if (!outcome) throw new Error(`nothing ran ${statement}`);
  return outcome;
};

test.for(Object.entries(INCONCLUSIVE))(
  'an error of %s makes the drill inconclusive, with its line',
  ([, statement]) => {
    const { verdict, reason, failure, place, checks } = outcomeOf(statement);
    expect(reason).toContain(`the drill could not finish its seed phase: ${place}: `);
    expect(reason).toMatch(/no such table|fetch failed|JSON/);
    expect(verdict).toBe('inconclusive');
    expect(failure?.hint).toMatch(/await|Catch/);
    expect(checks).toEqual([]);
  },
);

test('an error in the last phase counts, too', () => {
  const { verdict, reason, place } = outcomeOf(`${LAST_PHASE} `);
  expect(reason).toContain(
    `${place}: the call on this line has no \`await\`, and it failed: no such table: orders`,
  );
  expect(verdict).toBe('inconclusive');
});

test('an error that nobody waited for is named before what followed from it', () => {
  const { failure, place } = outcomeOf(FOLLOWED);
  expect(failure?.reason).toContain(`${place}: the call on this line has no \`await\``);
});

test.for(Object.entries(BROKEN_CONNECTIONS))('%s may break, and ends nothing', ([name, statement]) => {
  const { verdict, reason, printed } = outcomeOf(statement);
  // A library turns the error into a promise. The drill's own socket has no listener.
  const label = name.includes('library') ? 'unhandled promise rejection' : 'uncaught exception';
  expect(printed).toContain(`${label}: Error: read ECONNRESET`);
  expect(verdict, reason).toBe('recovered');
});

test.for(Object.entries(HANDLED))('an error that is %s ends nothing', ([, statement]) => {
  const { verdict, reason } = outcomeOf(statement);
  expect(verdict, reason).toBe('recovered');
});

test('a file that fails after it was read ends no run, and is no result of a backup', async () => {
  const home = await mkdtemp(join(ROOT, 'reports', '.unhandled-'));
  try {
    const file = join(home, 'late.drill.ts');
    await writeFile(
      file,
      `import { disasters, drill } from 'swarm-drill';
      const fill = async () => { await null; throw new Error('no fixture'); };
      fill();
      export default drill('a drill', {
        topology: { managers: 1, workers: 0 }, objectives: {},
        seed: async () => ({}) as never, backup: async () => ({}), drift: async () => {},
        disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
        restore: async () => ({}) as never, verify: () => [],
      });`,
    );
    const nowhere = ['--engine', `unix://${home}/no.sock`, '--reports', join(home, 'reports')];
    const { exitCode, stderr } = await swarmDrill('run', file, ...nowhere);
    expect(stderr).toContain('unhandled promise rejection: Error: no fixture');
    expect(stderr).toContain('no.sock does not answer');
    expect(exitCode).toBe(2);
  } finally {
    await rm(home, { recursive: true });
  }
});
