// The README's drill, as it is typed: a swarm is filled, backed up, destroyed, restored and checked.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { chooseEngine } from '../../src/lab/choose-engine.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { needs } from '../support/needs.ts';
import { swarmDrill } from '../support/program.ts';

const hasEngine = await chooseEngine().then(
  () => true,
  () => false,
);

test(
  'single-manager recovers, and has its report',
  needs({ 'a Docker engine, or root on Debian or Ubuntu': hasEngine }),
  async () => {
    const reports = await mkdtemp(join(tmpdir(), 'swarm-drill-one-'));
    onTestFinished(() => rm(reports, { recursive: true, force: true }));
    // `npm run types` checks the types.
    const run = await swarmDrill('run', 'single-manager', '--no-check', '--reports', reports);
    expect(run.exitCode, run.stdout + run.stderr).toBe(0);
    const read = (file: string) => readFile(join(reports, 'latest/single-manager', file), 'utf8');
    const { verdict, checks } = JSON.parse(await read('report.json')) as Report;
    expect(verdict).toBe('recovered');
    expect(checks.map(({ name }) => name)).toContain('inventory matches');
    expect(await read('report.html')).toContain(
      'the sample application is restored after its only disk is lost',
    );
  },
);
