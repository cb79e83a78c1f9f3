// Which names of top-level directories are published, and what stands for the others.
import { expect, test } from 'vitest';
import {
  revealDirectory,
  shownDirectory,
  storedDirectory,
} from '../../../../src/support/redaction/directory-name.ts';
import { noteNames, shownFile } from '../../../../src/support/redaction/file-name.ts';
import { PERSON } from '../../../../src/terminal/audience.ts';

test.for([
  '.',
  '*',
  'avatars',
  'attachments',
  'thumbnails',
  'wp-content',
  '2026',
  '2026-12-20',
  '20261220',
  'a3',
  '.cache',
])('shows %s', (name) => {
  expect([storedDirectory(name), shownDirectory(name)]).toEqual([name, name]);
});

test.for([
  'jsmith',
  'admin@mail.local',
  'Müller GmbH',
  '100234',
  '+49 171 123 456',
  '$jsmith',
  '田中太郎',
  '__proto__x1234567',
])('hides %s', (name) => {
  const id = storedDirectory(name);
  expect(id).toMatch(/^@[\da-f]{10}$/);
  expect([storedDirectory(id), revealDirectory(id)]).toEqual([id, name]);
  expect(shownDirectory(name)).toBe(id.replace('@', '…'));
  expect(PERSON.show(`folder ${shownDirectory(id)}`)).toBe(`folder ${name}`);
});

test('gives a name the id that stored histories have', () => {
  expect(storedDirectory('jsmith')).toBe('@47e69f7138');
});

test('shows the whole path of a file in a terminal, without control characters', () => {
  const describe = (path: string): string => `the file ${path} is missing from the backup`;
  const path = 'kmiller\u001B[2J/letters/1.pdf';
  noteNames(describe(path), describe(shownFile(path)));
  expect(describe(shownFile(path))).not.toMatch(/miller|letters/);
  expect(PERSON.show(describe(shownFile(path)))).toBe(describe('kmiller/letters/1.pdf'));
});
