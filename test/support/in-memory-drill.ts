// Runs a drill without an engine: the runner, its journal and its report are real, site, swarm and vault are not there.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Application, Plan, Restored } from '../../src/drill/plan.ts';
import type { Objectives } from '../../src/drill/conditions.ts';
import { runDrill } from '../../src/drill/run.ts';
import type { Runtime, UnhandledErrors } from '../../src/drill/runtime.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { writeDrillReport } from '../../src/pipeline/report/write.ts';
import { seconds } from '../../src/support/clock.ts';
import type { Guard } from '../../src/lab/guard/lab-guard.ts';
import type { Site } from '../../src/lab/swarm/site.ts';
import type { Swarm } from '../../src/lab/swarm/swarm.ts';
import type { Vault } from '../../src/lab/vault/vault.ts';

const nothing = async () => ({ topology: [], objects: {} });
export const swarm = { inventory: nothing } as unknown as Swarm;
const site = { logs: async () => [] } as unknown as Site;

export const guard: Guard = {
  signal: new AbortController().signal,
  isOutOfSpace: false,
  look: async () => {},
  watch: async () => {},
  require: async () => {},
  [Symbol.dispose]() {},
};

export const runtime: Runtime = {
  environment: async () => ({
    engine: 'none',
    nodeEngine: 'none',
    kernel: 'none',
    images: [],
    tool: 'test',
    commit: 'unknown',
    lab: 'none',
  }),
  openGuard: async () => guard,
  openSite: async () => site,
  startSwarm: async () => swarm,
  startMachine: async () => swarm,
  openVault: async () => ({}) as unknown as Vault,
  vaultChecks: async () => [],
  leftovers: async () => ({}),
  engineLog: async () => undefined,
  engineUnreachable: async () => undefined,
  removeCommand: '',
  keptUntil: '',
  shellCommand: async () => '',
  openCommand: () => '',
};

/** Keeps its writes in memory, and can be made to fail and to forget. */
export class InMemoryApplication implements Application {
  readonly writes = new Set<string>();
  failure: string | undefined;

  async write(id: string): Promise<void> {
    if (this.failure !== undefined) throw new Error(this.failure);
    this.writes.add(id);
  }
  async present(ids: readonly string[]): Promise<string[]> {
    return ids.filter((id) => this.writes.has(id));
  }
}

/** A drill whose disaster is that the application fails, and whose restore makes it answer again. */
export const outagePlan = (app: InMemoryApplication): Plan => ({
  topology: { managers: 1, workers: 0 },
  objectives: {},
  seed: async () => ({ app }),
  backup: async () => ({}),
  drift: async () => {},
  async disaster() {
    app.failure = 'connection refused';
    return {
      proof: [{ what: 'application', id: '1', before: 'answers', after: 'fails' }],
      survivors: undefined,
    };
  },
  async restore(): Promise<Restored> {
    app.failure = undefined;
    return { app, swarm };
  },
  verify: () => [],
});

/** An application in memory answers at once, so that writes may follow each other sooner than in a swarm. */
const writing = {
  pace: { shortestPause: seconds(0.01), longestPause: seconds(0.02), limit: seconds(2) },
  afterResponse: seconds(0.1),
};

/**
 * Runs `plan` to its end and returns its report.
 * @param lab what is other than in a lab without faults @param signal stops the drill @param unhandled errors that nobody waited for
 */
export async function runInMemory(
  plan: Plan,
  lab: Partial<Runtime> = {},
  signal = new AbortController().signal,
  objectives: Objectives = {},
  unhandled?: UnhandledErrors,
): Promise<Report> {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-'));
  try {
    const dir = join(home, 'drill');
    const drill = { name: 'in-memory', title: 'in memory', file: import.meta.filename, plan };
    await runDrill(
      drill,
      { ...runtime, ...lab },
      {
        dir,
        seed: 'seed',
        size: 'small',
        keep: false,
        objectives,
        signal,
        rerunCommand: 'npm test',
        writing,
        unhandled,
      },
    );
    return await writeDrillReport(dir);
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}
