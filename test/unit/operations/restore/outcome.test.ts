import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runCheck } from '../../../../src/drill/run-check.ts';
import type { CheckResult } from '../../../../src/model/check.ts';
import { judgeChecks } from '../../../../src/operations/restore/outcome/outcome.ts';
import { writeReport } from '../../../../src/operations/restore/outcome/report.ts';
import type { RestorePlan } from '../../../../src/restorer/plan/plan.ts';
import { printOutcome } from '../../../../src/terminal/restore-view.ts';

test('a restore shows a check without data as not checked, and does not count it as passed', async () => {
  const reports = await mkdtemp(join(tmpdir(), 'swarm-drill-outcome-'));
  const log = vi.spyOn(console, 'log').mockReturnValue();
  onTestFinished(() => {
    log.mockRestore();
    return rm(reports, { recursive: true });
  });
  const checks = await Promise.all(
    Object.entries({
      rows: { compared: 1, differences: [] },
      uploads: { unproven: 'there are none', isOpen: true },
    }).map(([name, seen]) =>
      runCheck({ name, required: true, doesNotProve: '', covers: [], observe: async () => seen }),
    ),
  );
  const plan = {
    request: { name: 'shop' },
    gaps: [],
    sections: [],
    placement: { machines: [] },
  } as unknown as RestorePlan;
  const outcome = { plan, ...judgeChecks(plan, checks), remarks: [], leftToDo: [] };

  printOutcome(outcome);
  const printed = stripVTControlCharacters(log.mock.calls.join('\n'));
  expect(printed).toMatch(/not checked +uploads: there are none/);
  expect(printed).toMatch(/Restored: .* 1 check passed \(1 not checked\)/);
  expect(await readFile(await writeReport(reports, outcome, []), 'utf8')).toMatch(
    /Not checked.*uploads.*there are none/s,
  );
});

test('an unproven restore names an expectation by its sentence', () => {
  const check = {
    name: 'db: select 1',
    result: 'unproven',
    required: true,
    detail: 'no answer',
  } as CheckResult;
  const plan = { request: { name: 'shop' }, gaps: [] } as unknown as RestorePlan;
  expect(judgeChecks(plan, [check]).reason).toBe('db: select 1: no answer');
  expect(judgeChecks(plan, [{ ...check, claim: 'the query should succeed' }]).reason).toBe(
    'the query should succeed: no answer',
  );
});
