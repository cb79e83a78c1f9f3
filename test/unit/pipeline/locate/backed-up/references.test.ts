// The paths that a compose file of a backup refers to.
import { expect, test } from 'vitest';
import { referencesIn } from '../../../../../src/pipeline/locate/backed-up/references.ts';

const find = (path: string) => referencesIn({ include: [path] }, 'compose.yml', '/opt/shop', { EMPTY: '' });

test('resolves a relative path from the directory of the project', () => {
  expect(find('../common/db.yml').map(({ path }) => path)).toEqual(['/opt/common/db.yml', '/opt/common']);
});

test.for([
  ['$$NAME/db.yml', 'has a variable that cannot be expanded'],
  ['${EMPTY}', 'is empty'],
  ['https://user:tulip@git.example/db.yml', 'is a URL'],
  ['github.com/shop/db', 'is a URL'],
  ['db.yml#main', 'has the unsupported character "#"'],
  ['../../../db.yml', 'leads out of the backup with ".."'],
] as const)('refuses %s with the reason, and does not quote it', ([path, reason]) => {
  expect(() => find(path)).toThrow(
    expect.objectContaining({
      message: `compose.yml in the backup refers to a file that the drill cannot locate: a path under \`include\` or \`extends\` ${reason}`,
    }),
  );
});
