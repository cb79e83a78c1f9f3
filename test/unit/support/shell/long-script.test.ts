import { expect, test } from 'vitest';
import { listCalls } from '../../../../src/support/shell/calls.ts';
import { LONGEST_SCRIPT } from '../../../../src/support/shell/script.ts';

test('reads only the beginning of a very long script that another one calls', () => {
  const long = `pg_dump shop\n#${'x'.repeat(LONGEST_SCRIPT)}\n${'ls\n'.repeat(1_000_000)}`;
  const calls = listCalls('/long.sh; sync', '/', {
    include: (path) => (path === '/long.sh' ? long : undefined),
  });
  expect(calls.map(({ program }) => program)).toEqual(['long.sh', 'pg_dump', 'sync']);
});
