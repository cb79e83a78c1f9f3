// What `init` writes for runbooks and jobs in the shape of public ones recovers, once its questions are answered.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { outcome } from '../compose/support/projects.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { needs } from '../support/needs.ts';
import { expectVerdict } from '../support/expected-finding.ts';
import { answerInit } from './answer-init.ts';
import { JOBS } from './jobs.ts';
import { RUNBOOKS } from './runbooks.ts';

/** These scripts do fail on a new machine: one removes a volume that is not there, and one does not wait for its server. */
const NOT_RECOVERED: Readonly<Record<string, object>> = {
  'volume-clones': { line: 4, command: expect.stringMatching(/^docker volume rm/) },
  'default-argument': { line: 28 },
};

/** A page, a script that asks, the files of a server, and a dump. thorough/init-sample.test.ts has the drill files of all. */
const DRILLED = ['swarm-steps', 'numbered', 'mariadb-folder', 'sqlite-dump'];

const chosen = process.env['ONLY']?.split(',') ?? DRILLED;
const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

const SUITES = [
  ['runbooks', RUNBOOKS],
  ['jobs', JOBS],
] as const;

describe.for(SUITES.filter(([, all]) => chosen.some((name) => name in all)))(
  '%s',
  needs('sqlite3', 'Postgres', 'MariaDB'),
  ([, all]) => {
    const cases = Object.entries(all).filter(([name]) => chosen.includes(name));
    let reports: Readonly<Record<string, Report>>;

    beforeAll(async () => {
      const drills: Record<string, string> = {};
      for (const [name, one] of cases) drills[name] = (await answerInit(shop, name, one)).file;
      reports = await runDrills(drills);
    });

    test.for(cases.map(([name]) => name))('%s', (name) => {
      const [report, params] = [reports[name] as Report, NOT_RECOVERED[name]];
      if (params) expectVerdict(report, 'not-recovered', { code: 'runbook-command-failed', params });
      else expect(outcome(report)).toMatch(/^recovered/);
    });
  },
);
