// The end of a run on the terminal.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createPalette } from '../../../src/terminal/palette.ts';
import { formatDrill, formatSummary } from '../../../src/terminal/summary.ts';
import type { JournalEvent } from '../../../src/drill/events.ts';
import { advised } from '../../support/findings.ts';
import { wholeOf } from '../../../src/model/finding.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { buildReport } from '../../../src/pipeline/report/build.ts';
import { buildRun } from '../../../src/pipeline/report/run.ts';
import { renderReport } from '../../../src/pipeline/report/html.ts';
import type { DataFact } from '../../../src/model/data.ts';
import { jobSample, LOST_ROWS } from '../../support/report/job.ts';
import { recoveredSample } from '../../support/report/samples.ts';

const PLAIN = createPalette({ isTTY: false } as NodeJS.WriteStream);
const summaryOf = (events: readonly JournalEvent[]): string[] =>
  formatSummary(buildRun([buildReport(events)]), 'reports/x', PLAIN).split('\n');

type Checks = Report['checks'];

/** Returns the lists below the line that counts the checks, without the remedies. */
function listsOf(report: Report): string[] {
  const lines = formatDrill(report, PLAIN).filter((line) => !line.includes('what to do: '));
  return lines.slice(lines.findIndex((line) => line.startsWith('  checks: ')) + 1);
}

const sampleWithLoss = (): Report =>
  JSON.parse(
    readFileSync(new URL('../../../reports/sample/shop/report.json', import.meta.url), 'utf8'),
  ) as Report;

const lastIs = (event: JournalEvent): JournalEvent[] => [...recoveredSample(), event];

test('says what to do about the error that ended a drill', () => {
  const hint = 'Add the recipe of "web" to the images of the plan.';
  const failed = {
    t: 99,
    event: 'failed',
    phase: 'seed',
    blame: 'harness',
    reason: 'no image',
    detail: '',
  } as const;
  expect(summaryOf(lastIs({ ...failed, hint }))).toContain(`  what to do: ${hint}`);
  expect(summaryOf(lastIs(failed)).join('\n')).toContain(
    'what to do: This result says nothing about the backup.',
  );
});

test('says that the nodes of a failed drill are gone, unless they were kept', () => {
  const failed = {
    t: 98,
    event: 'failed',
    phase: 'restore',
    blame: 'finding',
    reason: 'no volume',
    detail: '',
  } as const;
  const removed = { before: { containers: 2 }, after: { containers: 0 }, leaked: [], errors: [] };
  const endWith = (cleanup: typeof removed & { shellCommand?: string }): string =>
    summaryOf([...lastIs(failed), { t: 99, event: 'cleanup', cleanup }]).join('\n');
  expect(endWith(removed)).toContain('have been removed. To inspect them, run the drill again with `--keep`');
  expect(endWith({ ...removed, shellCommand: 'sh' })).not.toContain('have been removed');
  expect(summaryOf(recoveredSample()).join('\n')).not.toContain('have been removed');
});

test('advises `clean` only if the leftovers are the reason for the verdict', () => {
  const cleanup = { before: { volumes: 2 }, after: { volumes: 1 }, leaked: ['volume x'], errors: [] };
  const events = lastIs({ t: 99, event: 'cleanup', cleanup });
  const advice = 'what to do: The drill could not remove';
  expect(summaryOf(events).join('\n')).toContain(advice);
  const withoutProof = summaryOf(events.filter(({ event }) => event !== 'proof')).join('\n');
  expect(withoutProof).toContain('there is no proof of it');
  expect(withoutProof).not.toContain(advice);
});

test('says that no check ran, and then nothing about a comparison', () => {
  const basis = { comparedWith: 'fixtures', isPartial: false } as const;
  const report = { ...buildReport(recoveredSample()), verdict: 'inconclusive', basis } as const;
  expect(formatDrill(report, PLAIN)).toContain('  restored data: compared with fixtures');
  const lines = formatDrill({ ...report, checks: [] }, PLAIN);
  expect(lines).toContain('  checks: none ran');
  expect(lines.join('\n')).not.toContain('restored data:');
});

test('counts failed checks, gives expected counts their unit, and prints a warning once', () => {
  const report = buildReport(recoveredSample());
  const passed = report.checks.find(({ result }) => result === 'pass') as Report['checks'][number];
  const expected = { count: 42, from: 'production' } as const;
  const checks: Report['checks'] = [
    { ...passed, result: 'fail', data: { name: 'uploads', restored: 4, unit: 'files', bytes: 40, expected } },
    {
      ...passed,
      name: 'formats',
      result: 'unproven',
      notChecked: true,
      findings: [{ is: 'remark', text: '2 files are empty' }],
    },
  ];
  const lines = formatDrill({ ...report, checks }, PLAIN);
  expect.soft(lines).toContain('  checks: 1 failed, 1 not checked (2 in total)');
  expect.soft(lines.join('\n')).toContain('4 files  40 B; 42 files in production');
  expect.soft(lines).toContain('    - 2 files are empty');
  expect.soft(lines.filter((line) => line.includes('2 files are empty'))).toHaveLength(1);
});

test('lists checks that cannot change the verdict only if nothing failed or is unproven, and prints no text twice', () => {
  const report = buildReport(recoveredSample());
  const passed = report.checks.find(({ result }) => result === 'pass') as Checks[number];
  const skipped = { ...passed, result: 'unproven', notChecked: true, required: false } as const;
  const minor: Checks = [
    { ...skipped, name: 'a', detail: 'no files' },
    { ...skipped, name: 'b', detail: 'unknown format', findings: [{ is: 'remark', text: 'unknown format' }] },
    { ...passed, name: 'c', kind: undefined, result: 'unproven', required: false, detail: 'not queried' },
  ];
  const text = 'uploads is missing';
  const failed = { ...passed, result: 'fail', differences: [text], findings: [{ is: 'fault', text }] };
  expect(listsOf({ ...report, checks: minor })).toEqual([
    '  unproven, but not required for the verdict:',
    '    - check "c" is unproven: not queried',
    '  warnings:',
    '    - unknown format',
    '  not checked:',
    '    - check "a": no files',
  ]);
  const red = { ...report, verdict: 'not-recovered', checks: [...minor, failed] } as Report;
  expect(formatDrill(red, PLAIN)).toContain(
    '  checks: 1 failed, 1 unproven, 1 with only a warning, 1 not checked (4 in total)',
  );
  expect(listsOf(red)).toEqual([
    '  failed:',
    '    - uploads is missing',
    '  not listed here: 1 unproven check that cannot change the verdict (see the report)',
    '  warnings:',
    '    - unknown format',
  ]);
});

test('lists the message of an unproven required check without the name of the check', () => {
  const events = recoveredSample().map((event, index, all): JournalEvent =>
    event.event === 'check' && index === all.findIndex((one) => one.event === 'check')
      ? {
          ...event,
          check: {
            ...event.check,
            name: 'd',
            kind: 'dump-loaded',
            result: 'unproven',
            required: true,
            detail: 'no dump',
          },
        }
      : event,
  );
  const report = buildReport(events);
  expect(formatDrill(report, PLAIN)[0]).toBe('inconclusive: total-loss: no dump (unproven check: "d")');
  expect(listsOf(report).slice(0, 3)).toEqual([
    '  unproven (neither passed nor failed):',
    '    - no dump',
    '  not listed here: 1 more unproven check that cannot change the verdict (see the report)',
  ]);
});

test("prints a failure's own advice below it, in place of the usual advice, and not in the first line", () => {
  const report = sampleWithLoss();
  const differences = [
    advised('a is missing', 'Save it'),
    'b is missing',
    advised('c is missing', 'Save it'),
  ];
  const checks = [{ ...report.checks[0], kind: 'baseline-files', result: 'fail', differences }];
  const reason = `${differences[0]} (and 2 more problems)`;
  const lines = formatDrill({ ...report, reason, checks } as Report, PLAIN);
  expect(lines[0]).toBe('not-recovered: shop: a is missing. See below for 2 more problems');
  expect(lines).toContain('  checks: 1 failed (with 3 problems)');
  expect(lines.slice(lines.indexOf('  failed:') + 1)).toEqual([
    '    - a is missing',
    '    - c is missing',
    '      what to do: (for the 2 problems just above) Save it.',
    '    - b is missing',
    expect.stringMatching(/^ {6}what to do: Make the backup job save this data/),
  ]);
});

test('advises only to fix a failed runbook, whatever advice the missing data has', () => {
  const report = sampleWithLoss();
  const failed = { ...report.checks[0], result: 'fail' };
  const checks = [
    { ...failed, kind: 'runbook-works', differences: ['line 2 failed'] },
    { ...failed, kind: 'baseline-files', differences: [advised('a is missing', 'Save it')] },
  ];
  expect(formatDrill({ ...report, checks } as Report, PLAIN).slice(-2)).toEqual([
    '    - a is missing',
    expect.stringContaining('Fix the runbook first'),
  ]);
});

test('counts the problems of a check like the first line does, also those that the check does not list', () => {
  const report = sampleWithLoss();
  const found = { kind: 'files-whole', result: 'fail', differences: ['a is damaged'], mismatched: 70 };
  const checks = [{ ...report.checks[0], ...found }];
  expect(formatDrill({ ...report, checks } as Report, PLAIN)).toContain(
    '  checks: 1 failed (with 70 problems)',
  );
});

test('ends with general advice only if an unproven check has none of its own, and lists that check last', () => {
  const unprovenLines = (...details: string[]): string[] => {
    const report = sampleWithLoss();
    const open = { ...report.checks[0], name: 'd', kind: 'dump-loaded', result: 'unproven', required: true };
    const checks = details.map((detail) => ({ ...open, detail }));
    const reason = `required check "d" is unproven: ${details[0]}`;
    const lines = formatDrill({ ...report, verdict: 'inconclusive', reason, checks } as Report, PLAIN);
    return lines.slice(lines.indexOf('  unproven (neither passed nor failed):') + 1);
  };
  const own = advised('no query', 'Add this line: - { sql: x }');
  const printed = ['    - no query', '      what to do: Add this line:\n        - { sql: x }'];
  expect(unprovenLines(own)).toEqual([...printed, '  drill file: drills/shop.drill.yml']);
  expect(unprovenLines(advised('too deep', 'Look: (a) If x, do y. (b) If z, do w'))[1]).toBe(
    '      what to do: Look:\n        (a) If x, do y.\n        (b) If z, do w.',
  );
  expect(unprovenLines('no dump', own)).toEqual([
    ...printed,
    '    - no dump',
    expect.stringMatching(/^ {2}what to do: The drill could not prove/),
  ]);
});

test('gives a problem that may not be the fault of the backup its remedy once, next to a failure or not', () => {
  const report = sampleWithLoss();
  const findings = [{ is: 'doubt', text: 'web does not run', accept: 'accept web' }];
  const doubt = { ...report.checks[0], kind: 'services-run', result: 'unproven', required: true, findings };
  for (const [verdict, others] of [
    ['inconclusive', []],
    ['not-recovered', report.checks],
  ] as const) {
    const text = formatDrill({ ...report, verdict, checks: [...others, doubt] } as Report, PLAIN).join('\n');
    expect(text).toMatch(
      /- web does not run\n {6}what to do: The drill cannot tell.*\n {6}to accept this as expected: accept web$/m,
    );
    expect(text.match(/what to do: The drill cannot tell/g)).toHaveLength(1);
  }
});

test('explains <redacted> below a green verdict, too', () => {
  const report = { ...buildReport(recoveredSample()), reason: 'cat …0123456789abcdef passed' };
  expect(formatDrill(report, PLAIN)[1]).toContain('note: <redacted> replaces');
});

test.for([
  ['chown: invalid user: …', /^ {2}note: "…" in this summary replaces text .* --in-full/],
  ['expectation "web: cat …0123456789abcdef" failed', /^ {2}note: <redacted> replaces text/],
  ['the dump is empty', /^ {2}backup: /],
] as const)('explains only the masks that the verdict has, right below it: %s', ([reason, next]) => {
  const report = { ...buildReport(recoveredSample()), verdict: 'not-recovered', reason } as const;
  expect(formatDrill(report, PLAIN)[1]).toMatch(next);
});

test('explains no mask of a check that is not printed', () => {
  const report = buildReport(recoveredSample());
  const passed = report.checks.find(({ result }) => result === 'pass') as Report['checks'][number];
  const checks: Report['checks'] = [
    { ...passed, result: 'fail' },
    { ...passed, result: 'unproven', notChecked: true, required: false, detail: 'no user …' },
  ];
  expect(formatDrill({ ...report, verdict: 'not-recovered', checks }, PLAIN).join('\n')).not.toContain(
    'note:',
  );
});

test('lists a data loss among the failures, with the command that accepts it and its remedy', () => {
  const text = formatDrill(sampleWithLoss(), PLAIN).join('\n');
  expect(text).toMatch(
    /\n {2}failed:\n( {4}- data loss: .*\n){2} {6}what to do: .*--last-good`\.\n {6}to accept one of these as expected:\n {8}.* accept shop db\/order_items .*\n {8}.* accept shop uploads\/\. /,
  );
  expect(text).not.toContain('table orders');
});

test('lists the problems of a first backup without speaking of a loss or of older backups', () => {
  const report = sampleWithLoss();
  const checks = report.checks.map((check) =>
    check.comparison ? { ...check, comparison: { ...check.comparison, backups: 0, last: undefined } } : check,
  );
  const text = formatDrill({ ...report, checks } as Report, PLAIN).join('\n');
  expect(text).toMatch(
    / {2}failed:\n {4}- table order_items .*\n {4}- .*\n {6}what to do: .*\n {6}to accept one of these/,
  );
  expect(text).not.toMatch(/data loss|--last-good/);
});

test('advises to check the retention, not the backup, if the repository has only lost older backups', () => {
  const report = sampleWithLoss();
  const checks = report.checks.map(({ comparison, ...check }) => ({
    ...check,
    comparison: comparison && {
      ...comparison,
      changes: comparison.changes.map((one) => ({ ...one, isOfRepository: true })),
    },
  }));
  const text = formatDrill({ ...report, checks } as Report, PLAIN).join('\n');
  expect(text).toContain('Check the retention settings');
  expect(text).not.toMatch(/data loss|--last-good/);
});

test('shows a table that is empty in production too as 0 rows, although its check has failed', () => {
  const report = sampleWithLoss();
  const data = { name: 'queue', restored: 0, unit: 'rows', expected: { count: 0, from: 'production' } };
  const checks = [{ ...report.checks[0], result: 'fail', data }] as Checks;
  expect(formatDrill({ ...report, checks }, PLAIN).join('\n')).toMatch(/queue +0 rows/);
});

test('does not advise `--last-good` in a drill of an older backup', () => {
  const report = sampleWithLoss();
  const older = { ...report, stored: { ...report.stored, earlier: '2026-12-20' } } as Report;
  const text = formatDrill(older, PLAIN).join('\n');
  expect(text).not.toContain('--last-good');
  expect(text).toContain('Do not delete the older backups');
});

test('lists ten problems of a check, and counts the others', () => {
  const report = sampleWithLoss();
  const differences = Array.from({ length: 12 }, (_, index) => `file ${index} is missing`);
  const checks = [{ ...report.checks[0], kind: 'files-arrived', result: 'fail', differences }] as Checks;
  expect(listsOf({ ...report, checks }).slice(10, 12)).toEqual([
    '    - file 9 is missing',
    '    - the report lists 2 more problems of this check',
  ]);
});

test('has one row for a volume that a TypeScript drill has counted twice', () => {
  const report = buildReport(recoveredSample());
  const passed = report.checks.find(({ result }) => result === 'pass') as Report['checks'][number];
  const data = { name: 'uploads', restored: 2, unit: 'files' };
  const checks: Report['checks'] = [
    { ...passed, data },
    { ...passed, data: { ...data, expected: { count: 2, from: 'fixtures' } } },
  ];
  const rows = formatDrill({ ...report, checks }, PLAIN).filter((line) => line.startsWith('    uploads'));
  expect(rows).toEqual(['    uploads  2 files  2 files in the fixtures']);
});

test('gives the position of an expectation whose text is hidden', () => {
  const report = buildReport(recoveredSample());
  const passed = report.checks.find(({ result }) => result === 'pass') as Report['checks'][number];
  const checks: Report['checks'] = [
    { ...passed, kind: 'expectation', name: 'web: cat …fedcba9876543210: succeeds' },
    {
      ...passed,
      kind: 'expectation',
      name: 'web: cat …0123456789abcdef: succeeds',
      claim: '`cat …0123456789abcdef` should succeed',
      result: 'fail',
      detail: 'no',
    },
  ];
  expect(formatDrill({ ...report, verdict: 'not-recovered', checks }, PLAIN)).toContain(
    '    - expectation "`cat <redacted>` should succeed" failed: no (entry 2 under `expect` in the drill file)',
  );
});

test('prints each remedy below its failures, and last those that may be a consequence', () => {
  const report = buildReport(recoveredSample());
  const failing = (kind: string) =>
    ({ ...report.checks[0], result: 'fail', kind, name: kind }) as Checks[number];
  const outline = (...kinds: string[]): string[] =>
    formatDrill({ ...report, verdict: 'not-recovered', checks: kinds.map(failing) }, PLAIN)
      .join('\n')
      .match(/(?<=^ {4}- \w+ ")[^"]+|(?<=what to do: )(?:\(.*?\) )?\S+ \S+ \S+/gm) ?? [];
  expect(outline('expectation', 'backup-recent', 'files-arrived', 'dump-loaded')).toEqual([
    ...['backup-recent', 'Check that the'],
    ...['files-arrived', 'dump-loaded', '(for the 2 problems just above) Look for errors'],
    ...['expectation', 'The other failures'],
  ]);
  expect(outline('backup-recent', 'expectation')).toEqual([
    ...['backup-recent', 'Check that the'],
    ...['expectation', 'Run the query,'],
  ]);
  expect(outline('runbook-works', 'dump-loaded', 'backup-recent')).toEqual([
    ...['runbook-works', 'Correct the runbook'],
    ...['backup-recent', 'Check that the'],
    ...['dump-loaded', 'The runbook error'],
  ]);
});

test('shows what happened to an unproven expectation, its possible cause and the advice on separate lines', () => {
  const report = buildReport(recoveredSample());
  const detail = wholeOf({
    text: 'service "web" is not ready',
    cause: 'a substitute image',
    advice: ['Pull the image'],
  });
  const check = {
    ...report.checks[0],
    kind: 'expectation',
    name: 'web: true: succeeds',
    claim: '`true` should succeed',
    result: 'unproven',
    detail,
  };
  const text = formatDrill({ ...report, checks: [check] as Report['checks'] }, PLAIN).join('\n');
  expect(text).toContain(
    [
      '    - the drill cannot judge this expectation: "`true` should succeed"',
      '      what happened: service "web" is not ready',
      '      possible cause: a substitute image',
      '      what to do: Pull the image.',
    ].join('\n'),
  );
});

test('does not show a volume that was not restored as 0 of 0 files', () => {
  const report = buildReport(recoveredSample());
  const data = { name: 'uploads', restored: 0, unit: 'files', expected: { count: 0, from: 'fixtures' } };
  const checks = [{ ...report.checks[0], result: 'fail', data }] as Report['checks'];
  expect(formatDrill({ ...report, checks }, PLAIN)).toContain('    uploads  not restored');
});

test('warns below a green verdict if a real restore would refuse to start', () => {
  const report = { ...sampleWithLoss(), verdict: 'recovered' } as const;
  const secondLine = (...refusals: { subject: string; detail: string }[]): string | undefined => {
    const restoreForecast = { refusals, gaps: [], requirements: [], warnings: [] };
    return formatDrill(
      { ...report, stored: { ...report.stored, restoreForecast } } as unknown as Report,
      PLAIN,
    )[1];
  };
  expect(secondLine({ subject: 'volume media', detail: 'is a cluster volume' })).toContain('would refuse');
  expect(secondLine()).toMatch(/^ {2}backup: /);
});

test('says what running side by side gained, if anything', () => {
  const report = buildReport(recoveredSample());
  const summary = (...names: string[]): string =>
    formatSummary(buildRun(names.map((name) => ({ ...report, name }))), 'reports/x', PLAIN);
  expect(summary('one', 'other')).toMatch(
    /ran in parallel and took .*; their individual times add up to .*\n/,
  );
  expect(summary('one')).not.toContain('ran in parallel');
});

test('says how to enter what was kept, and how to remove it', () => {
  const cleanup = {
    before: {},
    after: {},
    leaked: [],
    errors: [],
    shellCommand: 'docker exec -it node sh',
    openCommand: 'node src/cli/start.mjs open shop --lab 1',
    removeCommand: 'node src/cli/start.mjs clean --all',
    keptUntil: '2026-11-24T02:15:00.000Z',
  };
  const lines = summaryOf(lastIs({ t: 99, event: 'cleanup', cleanup }));
  expect(lines).toContain('  the lab was kept; open a shell with: docker exec -it node sh');
  expect(lines).toContain('  open it in a browser with: node src/cli/start.mjs open shop --lab 1');
  expect(lines).toContain('  remove it with: node src/cli/start.mjs clean --all');
  expect(lines).toContain('  it will be removed automatically on 24 November 2026, 02:15 UTC');
});

test('names drills that were not started together, by the reason', () => {
  const unstarted = (name: string, why: string) => {
    const reason = `not started: ${why}`;
    const failed = {
      event: 'failed',
      phase: 'plan',
      blame: 'harness',
      reason,
      detail: '',
      hint: 'Wait.',
    } as const;
    return {
      ...buildReport([
        { t: 1, event: 'phase', phase: 'plan', at: '2026-11-23T02:15:07.120Z' },
        { t: 2, ...failed },
      ]),
      name,
    };
  };
  const run = buildRun([
    unstarted('one', 'no lab'),
    unstarted('two', 'stopped'),
    unstarted('three', 'no lab'),
  ]);
  expect(formatSummary(run, 'reports/x', PLAIN).split('\n').slice(0, 6)).toEqual([
    '',
    'inconclusive: one, three: not started: no lab',
    '  what to do: Wait.',
    '',
    'inconclusive: two: not started: stopped',
    '  what to do: Wait.',
  ]);
});

test.for([
  [false, 'copying the other files would add an estimated 5 min at most'],
  [true, 'copying all of its files would take at least 5 min'],
] as const)('explains the recovery time of a partial restore (lower bound: %s)', ([isLowerBound, rest]) => {
  const report = sampleWithLoss();
  const part = {
    of: 'uploads',
    all: { files: 40, bytes: 4000 },
    restored: { files: 3, bytes: 300 },
    estimate: { seconds: 300, isLowerBound },
  };
  const stored = { ...report.stored, parts: [part] };
  const text = formatDrill({ ...report, stored } as unknown as Report, PLAIN).join('\n');
  expect(text).toContain(
    `: met by this partial restore\n    this is the time for a partial restore of "uploads"; ${rest}\n`,
  );
  expect(text).toMatch(
    /uploads +3 of 40 files +partial restore, as the drill file requests \(whole backup: 4\.0 kB\)/,
  );
});

test('a part that has failed its check is shown with the number of its files, not as 0 files', () => {
  const report = sampleWithLoss();
  const part = { of: 'uploads', all: { files: 40, bytes: 4000 }, restored: { files: 0, bytes: 0 } };
  const data = { name: 'uploads', unit: 'files', restored: 3 };
  const failed = { ...report.checks[0], kind: 'part-arrived', subject: 'uploads', result: 'fail', data };
  const partial = { ...report, checks: [failed], stored: { ...report.stored, parts: [part] } };
  expect(formatDrill(partial as unknown as Report, PLAIN).join('\n')).toMatch(/uploads +3 of 40 files/);
});

test.for([
  ['recovered', true],
  ['not-recovered', false],
] as const)(
  'repeats what a real restore would skip only below a green verdict: %s',
  ([verdict, isRepeated]) => {
    const report = sampleWithLoss();
    const gaps = [{ subject: 'radio', detail: 'it has no restore target', isDeclared: false }];
    const stored = {
      ...report.stored,
      restoreForecast: { refusals: [], requirements: [], warnings: [], gaps },
    };
    const text = formatDrill({ ...report, verdict, stored } as unknown as Report, PLAIN).join('\n');
    expect(text).toMatch(/radio +not restored +\(it has no restore target\)/);
    expect(text.includes('a real restore would skip:')).toBe(isRepeated);
  },
);

test.for([
  [{ kind: 'dump-loaded' }, ['    - a is missing', '    - b is missing']],
  [
    { kind: undefined },
    ['    - check "mine" failed: 2 differences:', '        a is missing', '        b is missing'],
  ],
  [
    { kind: undefined, mismatched: 9, detail: '9 differences, for example: a is missing' },
    [
      '    - check "mine" failed: 9 differences; the first 2 are:',
      '        a is missing',
      '        b is missing',
    ],
  ],
  [
    { kind: undefined, detail: '2 differences, for example: a is missing. What to do: Declare it' },
    [
      '    - check "mine" failed: 2 differences, for example: a is missing',
      '      another difference: b is missing',
    ],
  ],
] as const)(
  'a TypeScript drill names a failed check unless it is a check of a backup: %o',
  ([own, lines]) => {
    const report = buildReport(recoveredSample());
    const failed = {
      ...report.checks[0],
      name: 'mine',
      result: 'fail',
      mismatched: 2,
      differences: ['a is missing', 'b is missing'],
      detail: '2 differences, for example: a is missing',
      ...own,
    };
    const lists = listsOf({ ...report, verdict: 'not-recovered', checks: [failed] as Checks });
    expect(lists).toEqual(['  failed:', ...lines]);
  },
);

test('only counts an unproven check of a volume that has failed another check', () => {
  const report = sampleWithLoss();
  const failed = report.checks.find(({ result }) => result === 'fail') as Checks[number];
  const textWith = (subject: string | undefined): string => {
    const open = { ...failed, subject, result: 'unproven', detail: 'no older backup', comparison: undefined };
    return formatDrill({ ...report, checks: [failed, open] as Checks }, PLAIN).join('\n');
  };
  expect(textWith('another')).toContain('no older backup');
  expect(textWith(failed.subject)).not.toContain('no older backup');
  expect(textWith(failed.subject)).toContain('not listed here: 1 unproven check');
});

test('counts further problems in a sentence of their own', () => {
  const first = 'table order_items (db): 0 rows on 2027-01-03, down from 60,360 on 2027-01-02';
  const report = { ...sampleWithLoss(), reason: `${first} (and 1 more problem)` };
  expect(formatDrill(report, PLAIN)[0]).toBe(`not-recovered: shop: ${first}. See below for 1 more problem`);
});

test.for([
  ['fixtures', true],
  ['previous backup', false],
] as const)('says when differences from the %s matter', ([from, hasNote]) => {
  const report = sampleWithLoss();
  const checks = report.checks.map(({ data, ...check }) =>
    data ? { ...check, data: { ...data, expected: { count: 1, from } } } : check,
  );
  const text = formatDrill({ ...report, checks }, PLAIN).join('\n');
  expect(text.includes('apply only if this backup was made from the fixtures')).toBe(hasNote);
});

test.for([
  [['uploads'], `compared with production (except uploads); production's manifest does not list "uploads"`],
  [
    ['db', 'uploads'],
    `the contents of "db", "uploads" were not compared with production, because production's manifest does not list them`,
  ],
] as const)('says what was compared if the comparison left out %s', ([except, text]) => {
  const report = sampleWithLoss();
  const basis = { ...report.basis, comparedWith: 'production', isPartial: true, except };
  expect(formatDrill({ ...report, basis } as unknown as Report, PLAIN)).toContain(`  restored data: ${text}`);
});

test('mentions markers after an existing backup only if earlier ones were lost, too', () => {
  const report = sampleWithLoss();
  const ageWith = (lostBeforeBackup: number): string => {
    const actual = { ...report.actual, acknowledgedWrites: 13, lostWrites: 13, lostBeforeBackup };
    return formatDrill({ ...report, actual }, PLAIN).join('\n');
  };
  expect(ageWith(0)).not.toContain('marker');
  expect(ageWith(2)).toContain('13 of 13 markers lost');
});

test('says which failures share a remedy, and shortens checksums', () => {
  const report = buildReport(recoveredSample());
  const detail = `content was 7 bytes with SHA-256 ${'ab'.repeat(32)}, is empty`;
  const checks = ['a', 'b'].map((name) => ({
    ...report.checks[0],
    name,
    result: 'fail',
    detail,
    differences: [],
  }));
  const text = formatDrill({ ...report, verdict: 'not-recovered', checks } as unknown as Report, PLAIN).join(
    '\n',
  );
  expect(text).toContain('check "b" failed: content was 7 bytes with SHA-256 abababab, is empty\n');
  expect(text.match(/what to do: .*/g)).toEqual([
    expect.stringMatching(/^what to do: \(for the 2 problems just above\) A real recovery/),
  ]);
});

test('says that the omitted unproven checks are not those that it lists', () => {
  const report = buildReport(recoveredSample());
  const checks = [true, false].map((required) => ({ ...report.checks[0], result: 'unproven', required }));
  expect(listsOf({ ...report, verdict: 'inconclusive', checks } as unknown as Report)).toContain(
    '  not listed here: 1 more unproven check that cannot change the verdict (see the report)',
  );
});

const firstScreenOf = (report: Report): string => renderReport(report).split('</header>')[0] ?? '';

test('the first sentence names the cause, however many checks fail or are unproven', () => {
  const open = { result: 'unproven', required: true, kind: 'dump-loaded' } as const;
  const unproven = buildReport(
    jobSample(
      { ...open, name: 'd', detail: advised('the server is unknown', 'Name it') },
      { ...open, detail: 'no dump' },
    ),
  );
  expect(formatDrill(unproven, PLAIN)[0]).toBe(
    'inconclusive: total-loss: the server is unknown (unproven check: "d"). See below for 1 more unproven check',
  );
  expect(firstScreenOf(unproven)).toContain('<p class="reason">The server is unknown (');
  expect(unproven.reason).toMatch(/^[^.]*the server is unknown/);

  const { job: _, ...failed } = buildReport(jobSample(LOST_ROWS, LOST_ROWS));
  expect(formatDrill(failed, PLAIN)[0]).toContain('3 rows are missing');
});

test.for<[Partial<DataFact>, string]>([
  [{}, '(3 missing, 2 restored with differences, 1 more not compared)'],
  [{ restored: 53, missing: 0, changed: 3, notCompared: 0 }, '(3 restored with differences)'],
  [{ restored: 55, missing: 0, changed: 0, added: 2, notCompared: 0 }, '(2 added)'],
  [
    { missing: undefined, added: undefined, changed: undefined, notCompared: undefined },
    '(3 fewer restored)',
  ],
])('says why the restored data differs from the fixtures: %j', ([counts, explanation]) => {
  const report = buildReport(jobSample({ ...LOST_ROWS, data: { ...LOST_ROWS.data, ...counts } as DataFact }));
  expect(formatDrill(report, PLAIN).join('\n')).toContain(`53 rows in the fixtures ${explanation}`);
  expect(firstScreenOf(report)).toContain(`in the fixtures ${explanation}`);
});

test.for(['job', 'TypeScript'])(
  'a %s drill shows the remark of passing checks once, as a warning',
  (kind) => {
    const remarked = { findings: [{ is: 'remark', text: 'the owner of 2 tables differs' }] } as const;
    const { job, ...rest } = buildReport(jobSample(remarked, remarked));
    const report = kind === 'job' ? { ...rest, job } : rest;
    const terminal = formatDrill(report, PLAIN).join('\n');
    expect(terminal).toMatch(/^recovered: [^]*\n {2}warnings:\n {4}- the owner of 2 tables differs/);
    const [first = '', details = ''] = renderReport(report).split('</header>');
    expect(first).toMatch(/Warnings<[^]*the owner of 2 tables differs/);
    expect(first).not.toContain('Check whether production');
    for (const text of [terminal, first, details]) expect(text.split('2 tables differs')).toHaveLength(2);
  },
);
