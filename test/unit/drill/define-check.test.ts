// `check` and `attach` in a drill without an engine.
import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { attach } from '../../../src/drill/attach.ts';
import { hashDefinition } from '../../../src/drill/check-definition.ts';
import { currentRun } from '../../../src/drill/current-run.ts';
import { check } from '../../../src/drill/define-check.ts';
import { runCheck } from '../../../src/drill/run-check.ts';
import type { Check } from '../../../src/model/check.ts';
import { renderReport } from '../../../src/pipeline/report/html.ts';
import { IN_FULL } from '../../../src/support/redaction/in-full.ts';
import { knowSecrets } from '../../../src/support/redaction/names.ts';
import { InMemoryApplication, outagePlan, runInMemory } from '../../support/in-memory-drill.ts';

const drillWith = (own: Check) =>
  runInMemory({ ...outagePlan(new InMemoryApplication()), recoveryPoint: 'latest', verify: () => [own] });
const resultOf = (body: () => void | Promise<void>) => runCheck(check('orders', body));
const numbers = Array.from({ length: 500 }, (_, index) => index);

test.each<[string, () => void | Promise<void>, string]>([
  ['assert.equal', () => assert.equal('one', 'two'), "equal (expected: 'two', actual: 'one')"],
  ['assert.match', () => assert.match('one', /two/), "(expected: /two/, actual: 'one')"],
  ['assert.fail', () => assert.fail('no invoice'), 'no invoice'],
  ['toEqual', () => expect([{ id: 1 }]).toEqual([]), '(expected: [], actual: [ { id: 1 } ])'],
  ['not.toBe', () => expect(1).not.toBe(1), '(actual: 1)'],
  ['a long array', () => expect(numbers.with(400, -1)).toEqual(numbers), '399, -1, 401'],
])('fails with the line and the values of %s', async (_, body, text) => {
  const { result, detail } = await resultOf(body);
  expect(result).toBe('fail');
  expect(detail).toMatch(/^test.*define-check\.test\.ts:\d+: /);
  expect(detail).toContain(text);
});

test('a failed assertion in `observe` means not recovered', async () => {
  const { verdict, reason } = await drillWith({
    ...check('orders', () => {}),
    observe: () => assert.fail('no orders'),
  });
  expect(verdict).toBe('not-recovered');
  expect(reason).toContain('no orders');
});

test('passes without an error, fails on false, and is unproven after a mistake', async () => {
  expect((await resultOf(() => {})).result).toBe('pass');
  expect((await resultOf(() => false as never)).result).toBe('fail');
  expect((await resultOf(() => Promise.reject(new TypeError('typo')))).result).toBe('unproven');
});

test('has another definition when its function changes', () => {
  expect(hashDefinition(check('orders', () => {}))).not.toBe(
    hashDefinition(check('orders', () => assert.fail())),
  );
});

test('hides known secrets in the values', async () => {
  knowSecrets(['correct-horse-battery']);
  expect((await resultOf(() => expect('correct-horse-battery').toBe(''))).detail).not.toContain('horse');
});

test('hides the values once a stored backup has been read', async () => {
  const { verdict, checks, steps } = await drillWith(
    check('orders', () => {
      Object.assign(currentRun()?.journal ?? {}, { storedBackupsRead: 1 });
      expect('Grace').toBe('');
    }),
  );
  expect(verdict).toBe('not-recovered');
  expect(JSON.stringify([checks, steps])).not.toContain('Grace');
});

test('the report shows attached images and links to other files, even if the check fails', async () => {
  const report = await drillWith(
    check('orders', async () => {
      await attach('../<b>home', Buffer.from('89504e470d0a1a0a', 'hex'));
      await attach('source', import.meta.filename);
      assert.fail();
    }),
  );
  expect(report.attachments?.map(({ file }) => file.replace(/[\da-f]{12}/, 'hash'))).toEqual([
    'attachments/hash--b-home.png',
    'attachments/hash-source.ts',
  ]);
  const page = renderReport(report);
  expect(page.match(/<img /g)).toHaveLength(1);
  expect(page).toContain('-source.ts">source</a>');
  expect(page).not.toContain('<b>home');
});

test("keeps an attachment out of the report once production's data is in the lab, and saves it for --in-full", async () => {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-attached-'));
  onTestFinished(() => rm(home, { recursive: true }));
  vi.stubEnv(IN_FULL, join(home, 'full.log'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const { checks, attachments } = await drillWith(
    check('orders', async () => {
      Object.assign(currentRun()?.journal ?? {}, { storedBackupsRead: 1 });
      await attach('page', Buffer.from('Grace'));
    }),
  );
  expect(checks).toContainEqual(expect.objectContaining({ name: 'orders', result: 'pass' }));
  expect(attachments ?? []).toEqual([]);
  expect(await readdir(join(home, 'full.log.attachments'))).toEqual([expect.stringMatching(/-page\.txt$/)]);
});

test('attaching a missing file, or outside a drill, is a mistake in the drill', async () => {
  const { verdict, reason } = await drillWith(check('orders', () => attach('log', 'missing.log')));
  expect(verdict).toBe('inconclusive');
  expect(reason).toContain('cannot read the file for the attachment "log" (ENOENT)');
  await expect(attach('log', import.meta.filename)).rejects.toThrow(
    'called outside the phases and checks of a drill',
  );
});
