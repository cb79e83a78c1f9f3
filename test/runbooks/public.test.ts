// Eight runbooks in the shape of public ones: each recovers as it is, and a usual mistake in some is found, with its line.
import { basename } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { outcome } from '../compose/support/projects.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { findingsInReason } from '../support/expected-finding.ts';
import { CASES } from './cases.ts';
import { writeCase, writeMistaken } from './write-case.ts';

const chosen = process.env['ONLY']?.split(',');
const cases = Object.entries(CASES).filter(([name]) => chosen?.includes(name) ?? true);

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

let reports: Readonly<Record<string, Report>>;
/** By case, the line that is to blame. */
const lines = new Map<string, number>();

beforeAll(async () => {
  const drills: Record<string, string> = {};
  for (const [name, one] of cases) {
    drills[name] = await writeCase(shop, name, one);
    if (!one.mistake) continue;
    const { drill, line } = await writeMistaken(shop, name, one, one.mistake);
    drills[`${name}-wrong`] = drill;
    lines.set(name, line);
  }
  reports = await runDrills(drills);
});

describe.for(cases)('%s', ([name, { mistake }]) => {
  test('recovers as it is', () => {
    expect(outcome(reports[name] as Report)).toMatch(/^recovered/);
  });

  if (!mistake) return;
  test(`names the line of ${mistake.kind}`, () => {
    const report = reports[`${name}-wrong`] as Report;
    const [file, line] = [basename(mistake.file), lines.get(name)];
    const params = report.runbooks?.[0]?.file === file ? { line } : { inside: `${file}, line ${line}` };
    expect(report.verdict, report.reason).toBe('not-recovered');
    // The first line that the reason names.
    const first = findingsInReason(report).find(({ code }) => code.startsWith('runbook-'));
    expect(first, report.reason).toMatchObject({ params });
    expect(`${first?.code} ${report.reason}`).toMatch(mistake.says);
  });
});
