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

test('stops following functions and loops that multiply the calls, or call themselves', () => {
  const doubling = Array.from({ length: 40 }, (_, at) => `f${at}() { for i in 1 2; do f${at + 1}; done; }`);
  const calls = listCalls(`${doubling.join('\n')}\nagain() { again; }; again; f0; sync`, '/', {
    asRun: true,
  });
  expect(calls.length).toBeLessThan(30_000);
  expect(calls.at(-1)?.program).toBe('sync');
});

test.for([
  [3000, ''],
  [40, '"$@" "$@"'],
] as const)('stops following a chain of %i functions with the arguments %s', ([length, args]) => {
  const chain = Array.from({ length }, (_, at) => `f${at}() { f${at + 1} ${args}; }`);
  expect(listCalls(`${chain.join('\n')}\nf0 a; sync`, '/', { asRun: true }).at(-1)?.program).toBe('sync');
});
