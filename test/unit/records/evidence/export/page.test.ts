import { appendFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createKeyPair, parseSigningKey } from '../../../../../src/records/evidence/format/keys.ts';
import { toRemoval } from '../../../../../src/records/evidence/format/removal.ts';
import { appendEntry } from '../../../../../src/records/evidence/ledger/append.ts';
import { readPeriod } from '../../../../../src/records/evidence/export/period.ts';
import { renderPeriodPage } from '../../../../../src/records/evidence/export/period-page.ts';
import { renderRunPage } from '../../../../../src/records/evidence/export/run-page.ts';
import { readRunView } from '../../../../../src/records/evidence/export/view.ts';
import { FACTS } from '../../../../support/evidence/pages.ts';
import {
  daysAfter,
  drillResult,
  mergeOf,
  night,
  reportsWith,
  startOf,
} from '../../../../support/history/ledger.ts';
import { named, SampleReports, withTriedCheck } from '../../../../support/evidence/signed-run.ts';
import { addAttestation } from '../../../../support/evidence/verified.ts';
import {
  inconclusiveSample,
  notRecoveredSample,
  recoveredSample,
} from '../../../../support/report/samples.ts';
import { countedSample, storedSampleWith } from '../../../../support/report/stored.ts';

/** Returns the text of a page without its markup. */
const textOf = (html: string): string =>
  html
    .replaceAll(/<(style|head)>[^]*?<\/\1>/g, '')
    .replaceAll(/<[^>]+>/g, ' ')
    .replaceAll(/&#39;/g, "'")
    .replaceAll(/\s+/g, ' ');

test('shows on the page of a run what an auditor asks for, and what is not there', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({
    facts: FACTS,
    drills: [
      named(notRecoveredSample(), 'bad'),
      named((await withTriedCheck(recoveredSample(), 'rows match')).events, 'good'),
    ],
  });
  const before = textOf(renderRunPage(await readRunView(directory)));
  expect(before).toContain('Not reviewed');
  expect(before).toContain('Not approved');
  await addAttestation(reports, directory, { role: 'reviewer', key: createKeyPair(), name: 'Rita' });
  await addAttestation(reports, directory, {
    role: 'exception',
    key: reports.key,
    finding: 'bad',
    dueDate: '2099-12-31',
  });
  const page = textOf(renderRunPage(await readRunView(directory)));
  for (const expected of [
    'Restore drills of Shop',
    'Not recovered',
    'SOC 2 A1.3 (evidence for: recovery is tested; not evidence for: how it is approved)',
    'Reviewer Rita',
    'Not approved',
    'registry logins: none in use. Accepted by Ada until 2027-06-01',
    'due 2099-12-31',
    'This run recorded no negative test',
    'one machine instead of five',
    'none from a timestamp authority',
    reports.key.id,
    'that the machine which ran the drills was honest',
  ])
    expect(page).toContain(expected);
  expect(page).not.toContain('Not reviewed');
});

test('says on both pages which backup was restored, how, and what was expected and found', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ facts: FACTS, drills: [countedSample(9)] });
  const view = await readRunView(directory);
  // The page needs nothing of the reports for this.
  const ofStatement = { ...view, run: { ...view.run, drills: [] } };
  const period = await readPeriod(reports.path, '2026-11-01', '2026-12-31');
  for (const page of [renderRunPage(ofStatement), renderPeriodPage(period)].map(textOf)) {
    for (const expected of [
      'System Shop Owner Platform team Policy BCP-7 Controls SOC 2 A1.3',
      'Snapshot 1a2b3c4d of 2026-12-20 02:34 UTC',
      'Backups kept 14, the oldest from 2026-11-01',
      'Production data',
      'Steps: restore uploads.',
      'Recovery time objective (RTO) at most 4 h 12.0 s met',
      'db: rows 20,090 (previous backup) 9 not met',
    ])
      expect(page).toContain(expected);
    expect(page).not.toMatch(/hunter2|token/);
  }
});

/** A drill with so many checks that proved nothing, every second one because it did not apply. */
const withUnproven = (name: string, checks: number, reason: string) =>
  named(storedSampleWith({}), name).flatMap((event, index, all) =>
    event.event === 'check' && index === all.findLastIndex((one) => one.event === 'check')
      ? Array.from({ length: checks }, (_, number) => ({
          ...event,
          check: {
            ...event.check,
            name: `check ${number}`,
            result: 'unproven' as const,
            required: false,
            detail: `${reason} ${number}`,
            ...(number % 2 === 1 && { notChecked: true as const }),
          },
        }))
      : event,
  );

test('lists every unproven check of a run with its whole reason', async () => {
  await using reports = await SampleReports.create();
  const reason = 'a long reason, '.repeat(20).trim();
  const drills = ['shop', 'wiki'].map((name) => withUnproven(name, 12, reason));
  const page = textOf(renderRunPage(await readRunView((await reports.addRun({ drills })).directory)));
  for (let number = 0; number < 12; number++)
    expect(page).toContain(
      `${number % 2 === 1 ? 'Not checked' : 'Unproven'}: check ${number}: ${reason} ${number} (shop, wiki)`,
    );
});

test('lists the unproven checks of every run of a period, and says of how many runs it cannot', async () => {
  await using reports = await SampleReports.create();
  const add = (day: number, checks: number) =>
    reports.addRun({
      drills: [withUnproven('shop', checks, 'why')],
      startedAt: `2026-11-${day}T02:15:07.120Z`,
    });
  await rm((await add(22, 3)).directory, { recursive: true });
  await add(23, 2);
  await add(24, 1);
  await add(25, 0);
  const page = textOf(renderPeriodPage(await readPeriod(reports.path, '2026-11-01', '2026-11-30')));
  expect(page).toContain(
    'Unproven: check 0: why 0 (shop; 2 runs: 2026-11-24T02-15-07Z, 2026-11-23T02-15-07Z)',
  );
  expect(page).toContain('Not checked: check 1: why 1 (shop; 1 run: 2026-11-23T02-15-07Z)');
  expect(page).toContain('cannot list the unproven checks of 1 run whose files are missing');
});

test('says once why the only drill of a run did not recover', async () => {
  await using reports = await SampleReports.create();
  const view = await readRunView((await reports.addRun({ drills: [notRecoveredSample()] })).directory);
  const page = renderRunPage(view);
  expect(page).toMatch(/<p class="reason">Check &quot;rows match&quot; failed: /);
  const stamped = 'plan time-stamped by http://tsa.example';
  const integrity = { ...view.predicate.integrity, outsideTime: { plan: stamped, signature: 'none' } };
  expect(textOf(renderRunPage({ ...view, predicate: { ...view.predicate, integrity } }))).toContain(
    'Timestamp plan time-stamped by ',
  );
});

test('misses no recovery from before the ledger, and says when it begins', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun({ facts: FACTS });
  const pageOf = async (from: string): Promise<string> =>
    textOf(renderPeriodPage(await readPeriod(reports.path, from, '2026-11-23', '2026-11-23T12:00:00.000Z')));
  const early = await pageOf('2026-07-01');
  expect(early).toContain('any run before 2026-11-23: the ledger begins on this day');
  expect(early).not.toContain('due recover');
  expect(await pageOf('2026-11-23')).not.toContain('the ledger begins');
});

test('truncates the list of drills, and says by how much', async () => {
  await using reports = await SampleReports.create();
  const drills = Array.from({ length: 33 }, (_, index) => named(recoveredSample(), `drill-${index}`));
  const page = textOf(renderRunPage(await readRunView((await reports.addRun({ drills })).directory)));
  expect(page).toContain('The statement has 3 more drills.');
});

test('shows the worst findings of a run, and how many more there are', async () => {
  await using reports = await SampleReports.create();
  const drills = [
    ...Array.from({ length: 13 }, (_, index) => named(inconclusiveSample(), `open-${index}`)),
    named(notRecoveredSample(), 'failed'),
  ];
  const evidence = await readRunView((await reports.addRun({ drills })).directory);
  const [, findings = ''] = textOf(renderRunPage(evidence)).split('Findings and corrective actions');
  expect(findings).toMatch(/^ Drill Finding Corrective action failed /);
  expect(findings).toContain('The statement has 9 more findings.');
});

test('shows on the page of a period the population, findings with remediation, and what is missing', async () => {
  await using reports = await SampleReports.create();
  const failed = await reports.addRun({ facts: FACTS, drills: [notRecoveredSample()] });
  const retest = await reports.addRun({ facts: FACTS, startedAt: '2026-11-24T02:15:07.120Z' });
  await reports.addRun({
    facts: FACTS,
    startedAt: '2026-11-25T02:15:07.120Z',
    drills: [inconclusiveSample()],
  });
  await reports.startRun({ facts: FACTS, startedAt: '2026-11-26T02:15:07.120Z' });
  await reports.addRun({ facts: FACTS, startedAt: '2026-12-01T02:15:07.120Z' });
  const open = textOf(renderPeriodPage(await readPeriod(reports.path, '2026-11-23', '2026-11-30')));
  for (const expected of [
    '4 runs started, 3 ended, 1 recovered completely',
    'total-loss with fixtures 3 1 1 1 2026-11-24',
    '1 run started and did not end: 2026-11-26T02-15-07Z',
    '3 runs not reviewed',
    '1 finding open',
    '6 due recoveries of total-loss between 2026-11-24 and 2026-12-01: tag nightly every 26h',
  ])
    expect(open).toContain(expected);
  // Of the last run that got to its checks.
  expect(open).toMatch(/compared these kinds of restored objects: [^]*registry logins [^.]* Ada 2027-06-01/);
  expect(open).not.toContain('2026-12-01T02-15-07Z');
  await addAttestation(reports, failed.directory, {
    role: 'closed-by',
    key: createKeyPair(),
    finding: 'total-loss',
    retest: retest.directory,
  });
  const closed = textOf(renderPeriodPage(await readPeriod(reports.path, '2026-11-23', '2026-11-30')));
  expect(closed).toContain(
    'marked as fixed by Ada on 2026-11-24, because the drill recovered in the run 2026-11-24T02-15-07Z',
  );
  expect(closed).not.toContain('finding open');
});

test('names where the files of a run are that has none here, with its verdict', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ job: 'job-7', drills: [notRecoveredSample()] });
  await rm(directory, { recursive: true });
  const page = textOf(renderPeriodPage(await readPeriod(reports.path, '2026-11-23', '2026-11-30')));
  expect(page).toContain('2026-11-23T02-15-07Z job-7 Not recovered');
  expect(page).not.toContain('without their files');
});

test('says of a finding whose run was changed that it was, and not that its files are gone', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ drills: [notRecoveredSample()] });
  await appendFile(join(directory, 'run.json'), '\n');
  const page = textOf(renderPeriodPage(await readPeriod(reports.path, '2026-11-23', '2026-11-30')));
  expect(page).toMatch(
    / open; parts of the run \S+ have changed since its evidence was recorded: run\.json /,
  );
  expect(page).not.toContain('are not here');
});

test('names what makes a good period look better: a removal that no key has signed, and a clock that went back', async () => {
  await using reports = await SampleReports.create();
  const red = await reports.addRun({ drills: [notRecoveredSample()], startedAt: '2026-11-24T02:15:07.120Z' });
  const { run, directory } = red.begun.plan;
  const removal = { at: '2026-11-25T00:00:00.000Z', run, directory, statement: null, reason: 'disk full' };
  await rm(red.directory, { recursive: true });
  await appendEntry(reports.path, { event: 'removed', ...removal });
  await reports.addRun({ startedAt: '2026-11-23T02:15:07.120Z' });
  const pageOf = async (): Promise<string> =>
    textOf(renderPeriodPage(await readPeriod(reports.path, '2026-11-23', '2026-11-30')));
  const page = await pageOf();
  expect(page).toContain('1 run removed without a signature: 2026-11-24T02-15-07Z');
  expect(page).toContain('removed on 2026-11-25, without a signature: disk full');
  expect(page).toContain('2026-11-23T02-15-07Z: the clock went back to 2026-11-23T02:15:06.120Z');
  const key = parseSigningKey(reports.key.privatePem, 'the key of the test');
  await appendEntry(reports.path, toRemoval(removal, key), key);
  expect(await pageOf()).not.toContain('without a signature');
});

test('misses no recovery of a drill before its first night', async () => {
  await using reports = await SampleReports.create();
  const day = (number: number): string => `2026-11-${number}T02:15:07.120Z`;
  const both = [recoveredSample(), named(recoveredSample(), 'blog')];
  for (const number of [23, 24, 25]) await reports.addRun({ facts: FACTS, startedAt: day(number) });
  await reports.addRun({ facts: FACTS, startedAt: day(26), drills: both });
  const pageAt = async (at: string): Promise<string> =>
    textOf(renderPeriodPage(await readPeriod(reports.path, '2026-11-23', '2026-11-30', at)));
  expect(await pageAt('2026-11-26T12:00:00.000Z')).not.toContain('due recover');
  expect(await pageAt('2026-11-28T12:00:00.000Z')).toContain('of blog between 2026-11-26 and');
});

test('does not miss runs of the future in a period that is not over', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun({ facts: FACTS, startedAt: '2026-11-23T02:15:07.120Z' });
  const pageAt = async (at: string): Promise<string> =>
    textOf(renderPeriodPage(await readPeriod(reports.path, '2026-11-23', '2026-11-30', at)));
  const early = await pageAt('2026-11-23T12:00:00.000Z');
  expect(early).toContain('1 recovered completely, until 23 November 2026, 12:00 UTC.');
  expect(early).not.toContain('due recover');
  expect(await pageAt('2026-11-25T12:00:00.000Z')).toContain(
    '2 due recoveries of total-loss between 2026-11-23 and 2026-11-25',
  );
});

test('counts a merged run once, on the day of its drills, and misses a killed one whose files were removed', async () => {
  const monday = '2026-11-23T02:00:00.000Z';
  const killed = startOf(daysAfter(monday, 1), { planned: ['total-loss'] });
  const shard = night(monday, [drillResult()]);
  await using reports = await reportsWith([
    ...shard,
    killed,
    mergeOf(daysAfter(monday, 2), [monday], shard),
    {
      event: 'removed',
      at: daysAfter(monday, 20),
      run: killed.run,
      directory: killed.directory,
      statement: null,
      reason: 'older than 7 d',
    },
  ]);
  const page = textOf(renderPeriodPage(await readPeriod(reports.path, '2026-11-23', '2026-11-30')));
  expect(page).toContain('total-loss 1 1 0 0 2026-11-23');
  expect(page).toContain('2 runs started, 1 ended, 1 recovered completely');
  expect(page).toContain('1 run started and did not end: 2026-11-24T02-00-00Z');
});

test('refuses a period that is none, and reports without a ledger', async () => {
  await using reports = await SampleReports.create();
  await expect(readPeriod(reports.path, '2026-11-23', '2026-11-30')).rejects.toMatchObject({
    blame: 'usage',
  });
});

test('refuses a period that ends before it begins', async () => {
  await expect(readPeriod('reports', '2026-12-31', '2026-01-01')).rejects.toMatchObject({
    message: 'the period ends before it begins: 2026-12-31 to 2026-01-01',
    blame: 'usage',
  });
});
