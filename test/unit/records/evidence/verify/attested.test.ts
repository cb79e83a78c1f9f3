import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { attest } from '../../../../../src/records/evidence/attest/attest.ts';
import {
  createKeyPair,
  type KeyPair,
  parseSigningKey,
} from '../../../../../src/records/evidence/format/keys.ts';
import { SampleReports } from '../../../../support/evidence/signed-run.ts';
import { pin, pointOf, problemsOf } from '../../../../support/evidence/verified.ts';

const review = (directory: string, key: KeyPair) =>
  attest({
    directory,
    role: 'reviewer',
    name: 'Rita',
    comment: 'read it',
    key: parseSigningKey(key.privatePem, 'the key of the test'),
    allowed: [key.id],
  });

test('accepts pages that were rendered again for an attestation, until one is changed', async () => {
  await using reports = await SampleReports.create();
  const [reviewer, approver] = [createKeyPair(), createKeyPair()];
  const { directory } = await reports.addRun();
  await review(directory, reviewer);
  await attest({
    directory,
    role: 'approver',
    name: 'Ada',
    comment: 'accepted',
    key: parseSigningKey(approver.privatePem, 'the key of the test'),
    allowed: [approver.id],
  });
  const people = { operators: [reports.key], approvers: [approver], reviewers: [reviewer] };
  const pinned = await pin(reports, { people, now: Date.now() });
  const { exitCode, seen } = await pointOf(11, directory, pinned);
  expect(await problemsOf(directory, pinned)).toEqual([]);
  // The entries of people are after the signed head, and count by the signatures of people.
  expect((await pointOf(7, directory, pinned)).outcomes).toEqual(['passed']);
  const signed = ['reviewed by Rita', 'approved by Ada'].map((line): unknown =>
    expect.stringContaining(line),
  );
  expect({ exitCode, seen }).toEqual({ exitCode: 0, seen: signed });

  const page = path.join(directory, 'index.html');
  const html = await readFile(page, 'utf8');
  expect(html).toContain('Reviewed by Rita');
  await writeFile(page, html.replace('Reviewed by Rita', 'Reviewed by Eve'));
  expect(await problemsOf(directory, pinned)).toEqual(['4: index.html: was changed']);
});

test('does not decide about entries that no one signed', async () => {
  await using reports = await SampleReports.create();
  const reviewer = createKeyPair();
  const { directory } = await reports.addRun();
  await review(directory, reviewer);
  const ledger = path.join(reports.path, 'ledger.jsonl');
  const text = await readFile(ledger, 'utf8');
  await writeFile(ledger, text.replace(/(?<="at":")\d{4}(?=[^\n]*"event":"attest")/, '2001'));
  const people = { operators: [], approvers: [], reviewers: [reviewer] };
  const { exitCode, notShown } = await pointOf(7, directory, await pin(reports, { people }));
  expect({ exitCode, notShown }).toEqual({
    exitCode: 2,
    notShown: ['the ledger ends with 1 unsigned entry, added without the signing key'],
  });
});
