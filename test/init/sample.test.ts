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

const chosen = process.env['ONLY']?.split(',');
const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

const SUITES = [
  ['runbooks', RUNBOOKS],
  ['jobs', JOBS],
] as const;

describe.for(SUITES.filter(([, all]) => chosen?.some((name) => name in all) ?? true))(
  '%s',
  needs('sqlite3', 'Postgres', 'MariaDB'),
  ([, all]) => {
    const cases = Object.entries(all).filter(([name]) => chosen?.includes(name) ?? true);
    const questions: number[] = [];
    let reports: Readonly<Record<string, Report>>;

    beforeAll(async () => {
      const drills: Record<string, string> = {};
      for (const [name, one] of cases) {
        const { file, asked } = await answerInit(shop, name, one);
        drills[name] = file;
        questions.push(asked.length);
      }
      if (process.env['SHOW']) console.log(`questions: ${questions.join(' ')}`);
      reports = await runDrills(drills);
    });

    if (!chosen)
      test('get at most two questions in the median', () => {
        expect(questions.filter((number) => number <= 2).length).toBeGreaterThan(cases.length / 2);
      });

    test.for(cases.map(([name]) => name))('%s', (name) => {
      const [report, params] = [reports[name] as Report, NOT_RECOVERED[name]];
      if (params) expectVerdict(report, 'not-recovered', { code: 'runbook-command-failed', params });
      else expect(outcome(report)).toMatch(/^recovered/);
    });
  },
);
