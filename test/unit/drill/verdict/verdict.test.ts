import { describe, expect, test } from 'vitest';
import type { CheckResult } from '../../../../src/model/check.ts';
import {
  exitCode,
  findDeciding,
  judge,
  splitReason,
  worstOf,
  type VerdictFacts,
} from '../../../../src/drill/verdict/verdict.ts';

const check = (more: Partial<CheckResult> = {}): CheckResult => ({
  name: 'same rows',
  result: 'pass',
  required: true,
  compared: 500,
  mismatched: 0,
  detail: '500 of 500 rows are the same',
  differences: [],
  doesNotProve: '',
  excluded: [],
  aspects: [],
  seconds: 1,
  ...more,
});
const gone = { what: 'node m1', id: '6f1c', before: 'running', after: 'gone' };
const good: VerdictFacts = {
  basis: { comparedWith: 'fixtures', isPartial: false },
  objectives: { rtoSeconds: 90, rpoSeconds: 30 },
  actual: {
    rtaSeconds: 31.2,
    rpaSeconds: 12,
    rpaIsLowerBound: false,
    acknowledgedWrites: 520,
    lostWrites: 20,
    lostBeforeBackup: 0,
  },
  checks: [check()],
  failures: [],
  disaster: true,
  proof: [gone],
  cleanup: { before: {}, after: {}, leaked: [], errors: [] },
  cutOff: null,
  damagedLines: 0,
};
const actual = good.actual;
const failed = check({ result: 'fail', detail: '3 of 500 rows differ' });
const skipped = check({ name: 'mail', result: 'unproven', detail: 'no mail server here' });
const leak = { before: {}, after: { volumes: 1 }, leaked: ['volume x'], errors: [] };

describe('a drill is', () => {
  test.each<[string, Partial<VerdictFacts>, string]>([
    [
      'recovered with lost writes, if no objective is missed',
      { actual: { ...actual, lostBeforeBackup: null } },
      'recovered',
    ],
    ['recovered with every earlier write, if it made the backup itself', {}, 'recovered'],
    [
      'recovered without a claim about writes, if the backup was stored before it',
      { basis: { comparedWith: 'nothing', isPartial: false, subjects: [] } },
      'recovered',
    ],
    [
      'recovered with objectives met exactly',
      { actual: { ...actual, rtaSeconds: 90, rpaSeconds: 30, lostWrites: 0 } },
      'recovered',
    ],
    [
      'recovered when a check that is not required is unproven',
      { checks: [check(), check({ result: 'unproven', required: false })] },
      'recovered',
    ],
    ['not recovered when a check fails', { checks: [check(), failed] }, 'not-recovered'],
    [
      'not recovered when a check that is not required fails',
      { checks: [check(), { ...failed, required: false }] },
      'not-recovered',
    ],
    [
      'not recovered when the restore failed',
      { failures: [{ phase: 'restore', blame: 'finding', reason: 'archive is damaged' }], checks: [] },
      'not-recovered',
    ],
    ['not recovered when the RTO is missed', { actual: { ...actual, rtaSeconds: 90.4 } }, 'not-recovered'],
    ['not recovered when the RPO is missed', { actual: { ...actual, rpaSeconds: 31 } }, 'not-recovered'],
    [
      'not recovered when every write is lost, however short the drill was',
      { actual: { ...actual, rpaSeconds: 15.3, rpaIsLowerBound: true, lostWrites: 520 } },
      'not-recovered',
    ],
    [
      'not recovered when the first write is lost and others are not',
      { actual: { ...actual, rpaSeconds: 15.3, rpaIsLowerBound: true } },
      'not-recovered',
    ],
    [
      'inconclusive when the harness failed',
      { failures: [{ phase: 'provision', blame: 'harness', reason: 'no engine' }], cutOff: 'in provision' },
      'inconclusive',
    ],
    [
      'inconclusive when an objective was not measured',
      { actual: { ...actual, rtaSeconds: null } },
      'inconclusive',
    ],
    ['inconclusive when a required check is unproven', { checks: [check(), skipped] }, 'inconclusive'],
    ['inconclusive without any check', { checks: [] }, 'inconclusive'],
    ['inconclusive without a disaster', { disaster: false }, 'inconclusive'],
    ['inconclusive without proof of the disaster', { proof: [] }, 'inconclusive'],
    [
      'inconclusive when something outlived the disaster',
      { proof: [gone, { ...gone, what: 'node m2', after: 'running' }] },
      'inconclusive',
    ],
    ['inconclusive when the journal stops early', { cutOff: 'in restore' }, 'inconclusive'],
    ['inconclusive when the journal is damaged', { damagedLines: 2 }, 'inconclusive'],
    ['inconclusive when clean-up leaks', { cleanup: leak }, 'inconclusive'],
    [
      'recovered when what is left was kept on purpose',
      { cleanup: { ...leak, shellCommand: 'docker exec …' } },
      'recovered',
    ],
    [
      'recovered without objectives',
      {
        objectives: { rtoSeconds: null, rpoSeconds: null },
        actual: { ...actual, rtaSeconds: null, lostWrites: null },
      },
      'recovered',
    ],
  ])('%s', (_, facts, verdict) => {
    const answer = judge({ ...good, ...facts });
    expect(answer.verdict).toBe(verdict);
    expect(answer.reason).toMatchSnapshot();
  });

  test.each<[string, Partial<VerdictFacts>]>([
    [
      'an error',
      { failures: [{ phase: 'restore', blame: 'finding', reason: 'role "reporting" does not exist (db)' }] },
    ],
    ['a difference', { checks: [{ ...failed, mismatched: 3, differences: ['uploads: a.jpg: is missing'] }] }],
    ['an unproven check', { checks: [skipped] }],
  ])("a drill of a user's own backup gives the reason alone: %s", (_, facts) => {
    expect(judge({ ...good, ...facts, stored: true }).reason).toMatchSnapshot();
  });

  test('not recovered, even if more is unclear, with the number of further failures', () => {
    const { verdict, reason } = judge({ ...good, checks: [failed, failed, skipped], cleanup: leak });
    expect(verdict).toBe('not-recovered');
    expect(splitReason(reason).more).toBe('1 more problem');
  });
});

test('the worst of several drills is the verdict of a run, and of none it is inconclusive', () => {
  expect(worstOf(['recovered', 'inconclusive', 'not-recovered'])).toBe('not-recovered');
  expect(worstOf(['recovered', 'inconclusive'])).toBe('inconclusive');
  expect(worstOf(['recovered'])).toBe('recovered');
  expect(worstOf([])).toBe('inconclusive');
});

test('exit codes are 0, 1 and 2', () => {
  expect((['recovered', 'not-recovered', 'inconclusive'] as const).map(exitCode)).toEqual([0, 1, 2]);
});

test('an unproven check or the clean-up decides only if nothing comes before it', () => {
  expect(findDeciding({ ...good, checks: [skipped], cleanup: leak })).toBe(skipped);
  expect(findDeciding({ ...good, cleanup: leak })).toBe('cleanup');
  expect(findDeciding({ ...good, checks: [skipped], damagedLines: 1 })).toBeUndefined();
  expect(findDeciding({ ...good, checks: [skipped], actual: { ...actual, rtaSeconds: 91 } })).toBeUndefined();
});

test('counts an old backup as one problem, although it fails a check and misses the RPO', () => {
  const tooOld = { ...good, actual: { ...actual, rpaSeconds: 99 } };
  expect(judge({ ...tooOld, checks: [{ ...failed, kind: 'backup-recent' }] }).reason).not.toContain('more');
  expect(judge({ ...tooOld, checks: [failed] }).reason).toContain('(and 1 more problem)');
});
