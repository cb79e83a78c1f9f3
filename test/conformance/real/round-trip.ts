// Dumps a server, restores the dump into a new one, and lets both kinds of drill compare the two.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { CheckResult } from '../../../src/model/check.ts';
import type { LocalDatabase } from '../../support/local-database.ts';
import { beginJobDrill, beginTypeScriptDrill } from '../support/drills.ts';
import { resultOf } from '../support/host.ts';
import { openSession } from '../support/local-session.ts';
import { describeChecks } from '../support/test-rows.ts';
import { run } from './cached-server.ts';

type Results = Readonly<Record<'job' | 'typescript', readonly CheckResult[]>>;

/** `dump | load`, each as its arguments. */
interface Tools {
  readonly dump: readonly string[];
  readonly load: readonly string[];
}

/** @throws Error if one of the tools fails */
export async function roundTrip(
  source: LocalDatabase,
  target: LocalDatabase,
  { dump, load }: Tools,
): Promise<Results> {
  const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-conformance-'));
  const open = (server: LocalDatabase) => openSession({ directory, volumes: [], environment: {}, server });
  try {
    const seeded = await open(source);
    const db = source.kind === 'postgres' ? { postgres: '/shop.sql' } : { mariadb: '/shop.sql' };
    const afterJob = await beginJobDrill(seeded, { db }, [], join(directory, 'snapshots'));
    const { typescript } = await beginTypeScriptDrill(seeded, [], []);
    const dumped = run(source, dump);
    const job = await afterJob();
    run(target, load, dumped);
    const restored = await open(target);
    return { job: await job(restored), typescript: await typescript(restored) };
  } finally {
    await rm(directory, { recursive: true });
  }
}

export function expectPass(results: Results): void {
  for (const drill of ['job', 'typescript'] as const) {
    const checks = results[drill];
    const said = [describeChecks(drill, checks), ...checks.flatMap(({ differences }) => differences ?? [])];
    expect.soft(resultOf(checks), said.join('\n')).toBe('pass');
  }
}
