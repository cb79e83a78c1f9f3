// The reader of formats on files that nobody made for it.
import { expect, test } from 'vitest';
import { pythonOrUnproven, readFolder, total } from '../programs/formats/folder.ts';

test.for(['/usr/share', '/usr/lib'])('finds nothing in %s', async (tree, context) => {
  const found = await readFolder(pythonOrUnproven(context), tree, { seconds: 90 });
  expect(found.examples).toEqual([]);
  expect(total(found, 'read')).toBeGreaterThan(1000);
});
