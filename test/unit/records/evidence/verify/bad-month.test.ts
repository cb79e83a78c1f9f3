// A team with its own keys wants a night with a loss to look better. What `verify` can't see is in docs/reference/evidence.md, as a limit.
import { readFile, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { contentsFile } from '../../../../../src/pipeline/verify/trends/remembered.ts';
import type { JournalEvent } from '../../../../../src/drill/events.ts';
import { shown } from '../../../../../src/support/redaction/shown-text.ts';
import { isShownAs } from '../../../../../src/formats/expectation-names.ts';
import { requireRetest } from '../../../../../src/records/evidence/attest/requirements.ts';
import { renderPeriodPage } from '../../../../../src/records/evidence/export/period-page.ts';
import { readPeriod } from '../../../../../src/records/evidence/export/period.ts';
import { createKeyPair, parseSigningKey } from '../../../../../src/records/evidence/format/keys.ts';
import { appendEntry } from '../../../../../src/records/evidence/ledger/append.ts';
import { readUnchangedRun } from '../../../../../src/records/evidence/sealed-run.ts';
import { renderVerification } from '../../../../../src/records/evidence/verify/print.ts';
import { verifyEvidence } from '../../../../../src/records/evidence/verify/verify.ts';
import { recordRemoval } from '../../../../../src/records/nights/overview/retention.ts';
import { BackupDrill, type BackupDrillInput } from '../../../../../src/project/drill-file/definition.ts';
import { scopeOf } from '../../../../../src/pipeline/plan/scope.ts';
import { sha256 } from '../../../../../src/support/sha256.ts';
import { countBackup, nightOf, shopNight, unstartedNight } from '../../../../support/evidence/shop-nights.ts';
import { atTime, SampleReports, type SampleRun } from '../../../../support/evidence/signed-run.ts';
import { addAttestation, pin, pointOf } from '../../../../support/evidence/verified.ts';

let reports: SampleReports;
let list: string;
const cleo = createKeyPair();
const scope = (changes: Partial<BackupDrillInput> = {}) =>
  scopeOf(
    BackupDrill.parse({
      stack: { shop: 'shop.yml' },
      restore: { uploads: { files: '/uploads' } },
      ...changes,
    }),
  );
const night = (number: number, more: SampleRun = {}) =>
  reports.addRun({
    drills: [shopNight()],
    startedAt: nightOf(number),
    scope: scope(),
    during: () => countBackup(reports.path, number),
    ...more,
  });
const pinned = () => pin(reports, { people: { operators: [reports.key], approvers: [cleo], reviewers: [] } });
const told = async (): Promise<string[]> =>
  (await verifyEvidence(reports.path, await pinned())).circumstances.map(
    ({ run, text }) => `${run.slice(8, 10)}: ${text}`,
  );
const page = async (to = '2026-10-31'): Promise<string> =>
  renderPeriodPage(await readPeriod(reports.path, '2026-10-01', to));
const key = () => parseSigningKey(reports.key.privatePem, 'the key of the test');

beforeEach(async () => {
  reports = await SampleReports.create();
  list = contentsFile(reports.path, 'shop');
  await night(1);
});
afterEach(() => reports[Symbol.asyncDispose]());

test('the same list in another order is the same list', async () => {
  const reversed = (_: string, value: unknown) =>
    value?.constructor === Object ? Object.fromEntries(Object.entries(value).reverse()) : value;
  await writeFile(list, JSON.stringify(JSON.parse(await readFile(list, 'utf8'), reversed), undefined, 1));
  await night(2);
  expect(await told()).toEqual([]);
});

test.for([
  ['deletes it', () => rm(list), 'had no list of earlier backups'],
  ['damages it', () => writeFile(list, '{'), 'had no list of earlier backups'],
  ['lowers its numbers', () => countBackup(reports.path, 1, 0), 'that had changed since'],
] as const)('somebody %s, the list of earlier backups', async ([, change, text]) => {
  await change();
  await night(2);
  await night(3);
  expect(await told()).toEqual([expect.stringMatching(`^02: shop .*${text}`)]);
  expect(await page()).toContain(text);
});

test('somebody puts an older list back', async () => {
  const older = await readFile(list);
  await night(2);
  await writeFile(list, older);
  await night(3);
  expect(await told()).toEqual([expect.stringMatching(/^03: shop was compared with an older list/)]);
});

test('a drill that could not start, a request that was wrong and a killed run hide no change of the list', async () => {
  await countBackup(reports.path, 1, 0);
  await night(2, { drills: [unstartedNight()], during: async () => undefined });
  const { directory, begun } = await reports.startRun({ drills: [shopNight()], startedAt: nightOf(3) });
  await rm(directory, { recursive: true });
  const removal = {
    run: begun.plan.run,
    directory: basename(directory),
    statement: null,
    reason: 'nothing was started: a typo',
  };
  await atTime(nightOf(3), () => recordRemoval(reports.path, removal, key()));
  await night(4);
  expect(await told()).toContain(
    '04: shop was compared with a list of earlier backups that had changed since the run before',
  );
  await reports.startRun({ drills: [shopNight()], startedAt: nightOf(5) });
  await rm(list);
  await night(6);
  expect(await told()).toContainEqual(expect.stringMatching(/^06: shop had no list/));
});

test('a finding closes when its check passes, and not when it can no longer be made', async () => {
  const red = await night(2, { drills: [shopNight('fail')] });
  const [blind, good] = [await night(3, { drills: [shopNight('unproven')] }), await night(4)];
  const retest = async ({ directory }: typeof red) =>
    requireRetest(await readUnchangedRun(directory), 'shop', await readUnchangedRun(red.directory));
  await expect(retest(blind)).rejects.toThrow(
    'did not pass the check "uploads: nothing is missing compared with earlier backups"',
  );
  await expect(retest(good)).resolves.toBe(good.sealed.digest);
  const close = async ({ directory }: typeof red) => {
    await addAttestation(reports, red.directory, {
      role: 'closed-by',
      key: cleo,
      finding: 'shop',
      retest: directory,
    });
    return (await pointOf(10, reports.path, await pinned())).outcomes;
  };
  expect(await close(blind)).toEqual(['failed']);
  expect(await close(good)).toEqual(['passed']);
  expect(await page()).toMatch(
    /marked as fixed by Ada on 2026-11-24, because the drill recovered in the run \S+ \(comment: “seen”\)/,
  );
});

test('a weaker question with the same first digits is another question, and an upgrade is not', () => {
  const asked = 'ls /data/pictures/60.jpg';
  const four = (text: string): string => sha256(text).slice(0, 4);
  let number = 0;
  while (four(`ls / #${number}`) !== four(asked)) number++;
  expect(isShownAs(shown('command', `ls / #${number}`), shown('command', asked))).toBe(false);
  expect(isShownAs(`web: ${shown('command', asked)}: succeeds`, `web: ls …${four(asked)}: succeeds`)).toBe(
    true,
  );
  expect(isShownAs(`web: ls …${four(asked)}: succeeds`, `web: ${shown('command', asked)}: succeeds`)).toBe(
    false,
  );
});

test.for(['an accident', 'nothing was started: a typo'])(
  'the files of a red night are removed without the key: %s',
  async (reason) => {
    const { directory, begun } = await night(2, { drills: [shopNight('fail')] });
    await rm(directory, { recursive: true });
    await appendEntry(reports.path, {
      event: 'removed',
      run: begun.plan.run,
      directory: basename(directory),
      statement: null,
      reason,
      at: nightOf(2, 9),
    });
    await night(3);
    expect(await pointOf(7, reports.path, await pinned())).toMatchObject({
      exitCode: 2,
      notShown: [expect.stringContaining('nobody signed the removal of')],
    });
  },
);

test.for([
  [
    { restore: { uploads: { empty: 'who needs them' } } },
    ['no longer restored uploads', 'let pass what it did not before: uploads may be empty'],
  ],
  [
    { restore: { uploads: { files: '/uploads-of-may' } } },
    ['restored uploads from another path than before'],
  ],
  [
    { unused: { '/wiki-*.sql': 'old' } },
    ['let pass what it did not before: /wiki-*.sql need not be restored'],
  ],
  [
    { runbook: { run: 'a.sh', 'may-fail': 'psql' } },
    ['let pass what it did not before: lines with psql may fail'],
  ],
] as [Partial<BackupDrillInput>, string[]][])('the drill file looks away: %j', async ([changes, texts]) => {
  await night(2, { scope: scope(changes) });
  expect(await told()).toEqual(texts.map((text) => `02: shop ${text}`));
});

test('only a part is restored from now on', async () => {
  const inParts = shopNight().map((one): JournalEvent =>
    one.event === 'plan' ? { ...one, inParts: ['uploads'] } : one,
  );
  await night(2, { drills: [inParts] });
  expect(await told()).toEqual([
    '02: shop was less strict than before: a part of uploads, previously all of it',
  ]);
});

test('a pause that is added in the next month counts for the page as for `verify`, and both say when it came', async () => {
  const facts = 'frequency: [{ tag: nightly, every: 26h }]\n';
  for (const number of [2, 5]) await night(number, { facts });
  expect(await page('2026-10-05')).toContain('due recoveries of shop');
  await night(6, {
    facts: `${facts}pauses: [{ from: 2026-10-03, until: 2026-10-04, reason: no power, accepted-by: Cleo }]`,
  });
  const { outcomes } = await pointOf(8, reports.path, {
    ...(await pinned()),
    now: Date.parse(nightOf(6, 9)),
  });
  expect(outcomes).toEqual(['passed']);
  expect(await page('2026-10-05')).not.toMatch(/due recover(y|ies) of shop/);
  expect(await page('2026-10-05')).toContain('no power (Cleo), added afterwards, on 2026-10-06');
});

test('a second key is on the page, and `verify` says how to pass it', async () => {
  const second = createKeyPair();
  await night(2, { key: second });
  const listed = await pin(reports, {
    people: { operators: [reports.key, second], approvers: [], reviewers: [] },
  });
  expect(renderVerification(await verifyEvidence(reports.path, listed))).toMatch(
    /which your evidence.yml lists for operators\n +what to do: Pass --key once/,
  );
  expect(renderVerification(await verifyEvidence(reports.path, await pinned()))).not.toContain(
    'Pass --key once',
  );
  for (const { id } of [reports.key, second]) expect(await page()).toContain(id);
});

test('a ledger that is begun anew without the red night shows only next to the head that the auditor kept', async () => {
  await using before = await reports.copy();
  await night(2, { drills: [shopNight('fail')] });
  await before.addRun({ drills: [shopNight()], startedAt: nightOf(2, 3) });
  const earlierHead = join(reports.path, 'ledger.sigstore.json');
  expect((await pointOf(7, before.path, await pinned())).outcomes).toEqual(['passed']);
  expect((await pointOf(7, before.path, { ...(await pinned()), earlierHead })).outcomes).toEqual(['failed']);
});

test('the page says why a night proved nothing', async () => {
  await night(2, { drills: [unstartedNight()] });
  expect(await page()).toMatch(/Inconclusive runs.*shop: [^<]*the journal stops/);
});
