import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parseDuration } from '../../../../src/records/evidence/format/duration.ts';
import { loadFacts, parseFacts } from '../../../../src/records/evidence/load-facts.ts';
import { createKeyPair } from '../../../../src/records/evidence/format/keys.ts';
import { reasonOf } from '../../../../src/support/errors.ts';
import { sha256 } from '../../../../src/support/sha256.ts';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-facts-'));
});
afterEach(() => rm(home, { recursive: true }));

function catchError(body: () => unknown): unknown {
  try {
    return body();
  } catch (error) {
    return error;
  }
}

test('reads the facts of a project, and resolves the files of keys to their ids', async () => {
  const [ada, ben] = [createKeyPair(), createKeyPair()];
  await writeFile(join(home, 'ada.pub.pem'), ada.publicPem);
  const text = `
system: Shop
controls: [{ framework: SOC 2, id: A1.3, not-evidence-for: failover of the site }]
frequency: [{ tag: nightly, every: 26h }, { drill: total-loss, every: 7d }]
people:
  operators: [{ name: Ada, key: ada.pub.pem }]
  reviewers: [{ name: Ben, key: ${ben.id} }]
exclusions: [{ object: plugins, reason: none, accepted-by: Ada, until: 2027-06-01 }]
`;
  await writeFile(join(home, 'evidence.yml'), text);
  const loaded = await loadFacts(undefined, home);
  expect(loaded?.sha256).toBe(sha256(text));
  expect(loaded?.facts).toMatchObject({
    people: { operators: [{ name: 'Ada', key: ada.id }], reviewers: [{ name: 'Ben', key: ben.id }] },
    exclusions: [{ until: '2027-06-01' }],
  });
});

test('excludes a volume of a stored backup by its name', () => {
  const text = 'exclusions: [{ object: volume cache, reason: x, accepted-by: y, until: 2027-01-01 }]\n';
  expect(parseFacts(text, 'evidence.yml').exclusions).toMatchObject([{ object: 'volume cache' }]);
});

test('has no facts without a file, and fails for one that is named and missing', async () => {
  expect(await loadFacts(undefined, home)).toBeNull();
  await expect(loadFacts('other.yml', home)).rejects.toMatchObject({
    blame: 'usage',
    message: 'other.yml: no such file or directory',
  });
});

test('names evidence.yml when it is there and can’t be read', async () => {
  await mkdir(join(home, 'evidence.yml'));
  await expect(loadFacts(undefined, home)).rejects.toThrow(/^evidence\.yml: .*directory/);
});

test('separates several mistakes, also on one line', () => {
  const wrong = 'ownr: me\nfrequency: [{ tag: nightly, every: 26 }]\n';
  const printed = reasonOf(catchError(() => parseFacts(wrong, 'evidence.yml')));
  expect(printed).toMatch(/, got 26; evidence\.yml, line 1, column 1: unknown field `ownr`$/);
});

test.each([
  ['a typo in a field', 'system: Shop\nownr: me\n', 'evidence.yml, line 2, column 1: unknown field `ownr`'],
  [
    'an unknown kind of object',
    'exclusions:\n  - object: plugin\n    reason: x\n    accepted-by: y\n    until: 2027-01-01\n',
    'evidence.yml, line 2, column 13: exclusions[0].object: invalid option: expected one of',
  ],
  [
    'a duration without a unit',
    'frequency:\n  - tag: nightly\n    every: 26\n',
    'evidence.yml, line 3, column 12: frequency[0].every: expected a duration like 26h, 7d or 4w, got 26',
  ],
  [
    'a date that does not exist',
    'exclusions: [{ object: plugins, reason: x, accepted-by: y, until: 2027-02-30 }]',
    'evidence.yml, line 1, column 67: exclusions[0].until: expected a date like 2027-06-01, got "2027-02-30"',
  ],
  ['a list instead of a mapping', '- a\n', 'evidence.yml, line 1, column 1: invalid input: expected object'],
  ['broken YAML', 'system: Shop\nowner: [a\n', 'evidence.yml, line'],
  [
    'two documents',
    'system: Shop\n---\nsystem: Bank\n',
    'evidence.yml, line 2, column 1: expected one document, got a second one after `---`',
  ],
  [
    'a comma in a number',
    'objectives-over-time:\n  - { tag: nightly, rta-p95-seconds: 1,5 }\n',
    'evidence.yml, line 2, column 40: objectives-over-time[0]: unknown field `5`: a comma ends the number here: write 1.5 or 2000',
  ],
  [
    'a number with a comma',
    'objectives-over-time:\n  - tag: nightly\n    rta-p95-seconds: 1,5\n',
    'line 3, column 22: objectives-over-time[0].rta-p95-seconds: expected a number like 1.5, got "1,5"',
  ],
  ['an empty file', '', 'evidence.yml: expected fields, got an empty file'],
  ['a file with nothing but comments', '# nothing yet\n', 'evidence.yml: expected fields, got an empty file'],
  [
    'a pause of all drills without an end',
    'pauses:\n  - { from: 2026-12-24, reason: x, accepted-by: y }\n',
    'evidence.yml, line 2, column 5: pauses[0]: a pause of all drills needs `until`',
  ],
  [
    'a pause that ends before it begins',
    'pauses:\n  - { from: 2026-12-24, until: 2026-12-23, reason: x, accepted-by: y }\n',
    'pauses[0]: `until` is before `from`',
  ],
  [
    'a missing field',
    'policy:\n  url: https://a.example\n',
    'evidence.yml, line 2, column 3: policy.document: ',
  ],
])('names file, line, what was expected and what came for %s', (_, text, expected) => {
  expect(() => parseFacts(text, 'evidence.yml')).toThrow(expected);
});

test('reads evidence.yml as people save it, and names the place of a letter in another encoding', async () => {
  const text = 'system: Shop\npeople: { reviewers: [{ name: Jörg Müller, key: KEY }] }\n'.replace(
    'KEY',
    'AB'.repeat(32),
  );
  const file = join(home, 'evidence.yml');
  for (const bytes of [
    Buffer.from(`\ufeff${text}`),
    Buffer.from(text.replaceAll('\n', '\r\n')),
    Buffer.from(`\ufeff${text}`, 'utf16le'),
    Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  ]) {
    await writeFile(file, bytes);
    expect((await loadFacts(undefined, home))?.facts).toEqual({
      system: 'Shop',
      people: { reviewers: [{ name: 'Jörg Müller', key: 'ab'.repeat(32) }] },
    });
  }
  await writeFile(file, Buffer.from(text, 'latin1'));
  await expect(loadFacts(undefined, home)).rejects.toMatchObject({
    message: 'evidence.yml, line 2, column 32: not valid UTF-8',
    hint: expect.stringContaining('iconv -f WINDOWS-1252') as string,
  });
});

test.each([
  ['90min', 5400],
  ['26h', 93_600],
  ['7d', 604_800],
  ['2w', 1_209_600],
])('reads %s as %d seconds', (text, expected) => {
  expect(parseDuration(text)).toBe(expected);
});

test.each(['26', '0h', '1.5h', 'h', '7 d'])('refuses the duration %s', (text) => {
  expect(() => parseDuration(text)).toThrow(`got "${text}"`);
});
