// No text that somebody typed into an expectation is in the name of its check, or in a refusal of it.
import { describe, expect, test } from 'vitest';
import { findLess, listGone } from '../../../src/records/evidence/format/as-strict.ts';
import { scopeOf } from '../../../src/pipeline/plan/scope.ts';
import type { BackupDrill } from '../../../src/project/drill-file/definition.ts';
import { chooseDigestKey } from '../../../src/support/keyed-digest.ts';
import { sha256 } from '../../../src/support/sha256.ts';
import {
  digestOfFile,
  recordedText,
  shown,
  withoutTyped,
  withPlainDigests,
} from '../../../src/support/redaction/shown-text.ts';
import { isShownAs } from '../../../src/formats/expectation-names.ts';
import { usage } from '../../../src/support/errors.ts';

test.for<[Parameters<typeof shown>[0], string]>([
  ['sql', 'select count(*) from orders'],
  ['sql', 'select count(*) - 1 from public."Order" join `order_items` using (id) limit 1'],
  ['address', 'https://web:443/v1/health'],
  ['address', ':8080/'],
  ['address', 'db:5432'],
  ['address', ':8080/3.jpg'],
  ['address', ':8080/photo01.jpg'],
  ['address', ':8080/uploads/caf%C3%A9 (2).jpg'],
  ['address', ':8080/2026/12/über uns_v1.2.html'],
  ['files', '/2026/**/*.jpg'],
  ['files', '/themes/2026-12-20/*.css'],
  ['command', 'pg_isready'],
])('%s %s has no value, and is shown', ([kind, text]) => {
  expect(shown(kind, text)).toBe(text);
});

test.for<[Parameters<typeof shown>[0], string, string]>([
  ['sql', "select count(*) from users where token = 'hunter2'", 'select count(*) from users where token = '],
  ['sql', 'select 1 from users where token = "hunter2"', 'select 1 from users where token = '],
  ['sql', 'select 1 from users where token = $$hunter2$$', 'select 1 from users where token = '],
  ['sql', 'select 1 from users where phone = 90210733', 'select 1 from users where phone = '],
  ['sql', 'select 1 -- hunter2', 'select 1 '],
  ['sql', 'select 1 /* hunter2 */', 'select 1 '],
  ['sql', 'select 1 # hunter2', 'select 1 '],
  ['address', ':8080/login?token=hunter2', ':8080/login'],
  ['address', ':8080/feed/9f8a7b6c5d', ':8080/feed'],
  ['address', ':8080/shared/x7Kq2LmP.html', ':8080/shared'],
  ['address', 'http://me:hunter2@web:80/', ''],
  ['address', 'https://hunter2@web:80/', ''],
  [
    'address',
    `:8080/wiki/${'to-be-or-'.repeat(20)}not?id=hunter2`,
    `:8080/wiki/${'to-be-or-'.repeat(20)}not`,
  ],
  ['address', `:8080/wiki/${'to-be-or-'.repeat(20)}not=hunter2`, ':8080/wiki'],
  ['files', '/customers/4711-hunter.pdf', '/customers'],
  ['command', 'psql -W hunter2', 'psql '],
  ['command', 'PGPASSWORD=hunter2 psql', ''],
  ['value', 'hunter2', ''],
])('%s %s is shown up to its first value', ([kind, text, start]) => {
  expect(shown(kind, text)).toMatch(/^[^…]*…[\da-f]{16}~[\da-f]{6}$/);
  expect(shown(kind, text).split('…')[0]).toBe(start);
  expect(shown(kind, text)).not.toBe(shown(kind, `${text}3`));
});

test('a refusal names what is shown of the statement, and repeats no more of it', () => {
  const sql = "select 1 from users were token = 'hunter2'";
  const refusal = (near: string) =>
    withoutTyped(usage(`${sql}: syntax error at or near "${near}"`, ''), sql) as Error;
  expect(refusal('were').message).toMatch(/^select 1 from users were token = …[\da-f~]+: .* near "were"$/);
  expect(refusal("token = 'hunter2'").message).toMatch(/…[\da-f~]+: .* near "token = '…'"$/);
});

test.for<[string, string, string, ('sql' | 'command')?]>([
  [
    'select 1 from users where token = "hunter2"',
    'service db: column "hunter2" does not exist',
    'service db: column "…" does not exist',
  ],
  [
    "select 1 from users where token = 'hunter2\nand more",
    `unterminated quoted string at or near "'hunter2`,
    `unterminated quoted string at or near "'…`,
  ],
  ['login -p hunter2', 'login: hunter2 was refused', 'login: … was refused', 'command'],
  ['sh -c "exit 3"', 'sh: exit code 3', 'sh: exit code 3', 'command'],
])('of %j, the reason %j is shown as %j', ([text, reason, expected, kind]) => {
  expect((withoutTyped(usage(reason, ''), text, kind) as Error).message).toBe(expected);
});

test('a finding of an earlier version, which left out more of an address, can be closed', () => {
  const earlier = ':8080…6cca answers with status 200, with …3fdb';
  expect(isShownAs(':8080/3.jpg answers with status 200, with …3fdb', earlier)).toBe(true);
  expect(isShownAs(':8080/4.jpg answers with status 200, with …3fdb', earlier)).toBe(false);
  expect(isShownAs(':8080/3.jpg answers with status 200, with …0000', earlier)).toBe(false);
});

const expecting = (name: string) => ({ rto: null, rpo: null, size: 'small', expected: [name] });

test('a finding of an earlier version, which repeated the texts, can be closed', () => {
  const sql = "select count(*) from users where state = 'paid'";
  const task = (name: string) => expecting(`${name}: at least 5`);
  expect(findLess(task(shown('sql', sql)), task(sql))).toBeNull();
  expect(listGone(task(shown('sql', sql)), task(sql))).toEqual([]);
  expect(findLess(task(shown('sql', sql)), task(shown('sql', `${sql} or 1 = 1`)))).not.toBeNull();
  const both = (text: string) => task(`db: report: at least 5, with ${text}`);
  expect(findLess(both(shown('value', 'paid')), both('"paid"'))).toBeNull();
  expect(findLess(task(shown('sql', sql)), task('select count(*) from orders'))).not.toBeNull();
});

test('a finding is not closed by another address whose query is hidden', () => {
  const task = (name: string) => expecting(`${name} answers with status 200`);
  const retest = task(shown('address', ':80/?q=x'));
  expect(findLess(retest, task(':80/uploads/a.jpg'))).not.toBeNull();
  expect(listGone(retest, task(':80/uploads/a.jpg'))).toEqual([':80/uploads/a.jpg answers with status 200']);
  expect(findLess(retest, task(':80/?q=x'))).toBeNull();
});

const page = (address: string, text: string) =>
  `${shown('address', address)} answers with status 200, with ${shown('value', text)}`;

test.for<[string, string, string]>([
  [
    page(':80/?q=x', 'Ada'),
    ':80/?q=x answers with status 200, with "Ada"',
    ':80/?q=y answers with status 200, with "Ada"',
  ],
  [
    page(':80/', 'a, with "b"'),
    ':80/ answers with status 200, with "a, with "b""',
    ':80/ answers with status 200, with "a"',
  ],
  [
    `db: ${shown('sql', "select 1\nfrom t where a = ': equal to '")}: equal to ${shown('value', 'x')}`,
    "db: select 1\nfrom t where a = ': equal to ': equal to x",
    "db: select 1\nfrom t where a = '': equal to x",
  ],
  [`web: ${shown('command', 'cat /a')}: succeeds`, 'web: cat /a: succeeds', 'web: cat /b: succeeds'],
  [
    `www${shown('files', '/customers/4711-hunter.pdf')}: at least 1`,
    'www/customers/4711-hunter.pdf: at least 1',
    'www/customers/*.pdf: at least 1',
  ],
])('%s is the name of %j, and not of %j', ([keyed, same, other]) => {
  const today = withPlainDigests(keyed);
  expect(isShownAs(today, same)).toBe(true);
  expect(isShownAs(today, other)).toBe(false);
  // Some versions wrote four digits.
  const short = today.replaceAll(/(…[\da-f]{4})[\da-f]{12}/g, '$1');
  expect(isShownAs(short, same)).toBe(true);
  expect(isShownAs(short, other)).toBe(false);
});

test.for([
  ['a.drill.yml', 'secrets: { pin: { value: 73915528 } }'],
  ['a.drill.ts', "await stack(files, { secrets: { key: { env: 'KEY' }, pin: { value: '73915528' } } });"],
] as const)('the recorded text of %s has no literal secret', ([file, text]) => {
  expect(recordedText(file, text, false)).not.toContain('73915528');
});

describe('a reader of a report, who lacks the key', () => {
  function withKey<T>(key: string, make: () => T): T {
    const before = chooseDigestKey();
    chooseDigestKey(key);
    const made = make();
    chooseDigestKey(before);
    return made;
  }
  const named = (key: string, text: string): string => withKey(key, () => page(':80/', text));

  test('can test no guess against a value or a drill file', () => {
    const text = 'from: { restic: "rest:https://ann:hunter2@nas/" }';
    const published = (key: string) =>
      withKey(key, () => [
        shown('value', 'hunter2').slice(1, 5),
        digestOfFile(recordedText('a.drill.yml', text, true)),
        scopeOf({ from: { restic: 'rest:https://ann:hunter2@nas/' }, restore: {} } as unknown as BackupDrill)
          .stores,
      ]);
    expect(published('ours')).toEqual(published('ours'));
    for (const guessed of published('theirs')) expect(published('ours')).not.toContain(guessed);
  });

  test('sees that a value has changed', () => {
    expect(isShownAs(named('ours', 'Ada'), named('ours', 'Ada'))).toBe(true);
    expect(isShownAs(named('ours', 'A'), named('ours', 'Ada'))).toBe(false);
  });

  test('follows a check across a new key, and from the plain digests of stored runs', () => {
    const today = named('ours', 'Ada');
    const plain = withPlainDigests(today);
    expect(plain).toContain(`…${sha256('Ada').slice(0, 16)}`);
    for (const earlier of [named('former', 'Ada'), plain, plain.slice(0, -12)]) {
      expect(isShownAs(today, earlier)).toBe(true);
      expect(isShownAs(today, earlier.replace('200', '404'))).toBe(false);
    }
  });
});
