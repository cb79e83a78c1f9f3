// Which lines of a failed job the first sentence quotes.
import { expect, test } from 'vitest';
import { JobOutput } from '../../../../../src/pipeline/backup/job/output.ts';

const DUMP = 'pg_dump: error: connection to server failed: FATAL:  role "retired" does not exist';
const WARNING = 'Warning: at least one source file could not be read';
const EXPECTED = 'Fatal: unable to open config file';
const EMPTY = 'Fatal: no data read';
const UNREAD = ['a', 'b', 'c'].map((name) => `tar: ${name}: Cannot open: Permission denied`);

test.for([
  ['an error, and not the warning after it', [DUMP, WARNING], [DUMP]],
  ['the cause before its consequence', [DUMP, 'scanning', EMPTY], [DUMP, EMPTY]],
  ['the cause after an error that the job expects', [EXPECTED, DUMP, DUMP, EMPTY], [EXPECTED, DUMP, EMPTY]],
  ['the first and the last of many', [DUMP, ...UNREAD], [DUMP, UNREAD[0], UNREAD[2]]],
  ['no file name and no traced command', ['pages/error.html', '+ trap "echo failed" ERR', DUMP], [DUMP]],
  ['a warning if there is no error', [WARNING, 'snapshot saved'], [WARNING]],
  ['the last line if nothing complains', ['one', 'two'], ['two']],
] as const)('quotes %s', ([, printed, quoted]) => {
  const output = new JobOutput('the job');
  output.set('manager-1', printed.join('\n'));
  expect(output.failure('failed').message).toBe(`the job failed; it printed: ${quoted.join('; then: ')}`);
});
