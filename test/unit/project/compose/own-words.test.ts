import { expect, test } from 'vitest';
import type { StackFacts } from '../../../../src/project/compose/facts.ts';
import { ownWordsOf } from '../../../../src/project/compose/own-words.ts';
import { missing } from '../../../../src/sources/match.ts';

const stack = {
  files: ['/opt/git/compose.yml'],
  services: [{ mounts: [{ source: '/opt/git/data' }, { source: '/srv/lfs' }] }],
} as unknown as StackFacts;

test.for([
  ['restore /opt/git/data', 'restore ./data'],
  [
    '/opt/git/data: /opt/git/data is 3 d old; /opt/git/data/avatars is empty after the restore',
    './data: /opt/git/data is 3 d old; ./data/avatars is empty after the restore',
  ],
  [missing('no /opt/git/data in snapshot 1a2b').message, 'no /opt/git/data in snapshot 1a2b'],
  ['/opt/git/database and /backup/opt/git/data', '/opt/git/database and /backup/opt/git/data'],
  ['restore./srv/lfs: is one file', 'restore["/srv/lfs"]: is one file'],
] as const)('%s', ([message, shown]) => expect(ownWordsOf([stack])(message)).toBe(shown));

test('a project has a machine, and a stack has nodes', () => {
  expect(
    ownWordsOf([{ ...stack, project: { folder: '', options: [], foundFiles: [], config: {}, values: {} } }])(
      'start manager-1',
    ),
  ).toBe('start the machine');
  expect(ownWordsOf([stack])('start manager-1')).toBe('start manager-1');
});
