// What reports show of the lines of a runbook.
import { expect, test } from 'vitest';
import { readRunbook } from '../../../../../src/pipeline/restore/runbook/read-runbook.ts';
import { shortenLine, shownRunbook } from '../../../../../src/pipeline/restore/runbook/shown-line.ts';

test('of a page, the commands are shown as those of a script, and of the text what is no name or password', () => {
  const page = [
    '# Restore the files',
    'The password is tulip.',
    '```sh',
    'unzip -P tulip /srv/uploads.zip',
    '```',
  ];
  expect(shownRunbook(readRunbook('restore.md', page.join('\n')))).toEqual([
    page[0],
    'The password is ….',
    page[2],
    'unzip -P … /srv/uploads.zip',
    page[4],
  ]);
});

test('in a sentence, a long line is cut, and one that goes on ends with a mark', () => {
  expect(shortenLine(`  docker run ${'x'.repeat(200)}`)).toHaveLength(91);
  expect(shortenLine('docker run --rm \\')).toBe('docker run --rm …');
});
