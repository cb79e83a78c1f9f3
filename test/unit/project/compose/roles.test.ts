// Which services a drill of the backup job takes for sidecars, whose volumes it does not compare.
import { expect, test } from 'vitest';
import { withoutGuessedSidecars } from '../../../../src/project/compose/roles.ts';
import { readFiles } from './files.ts';

test('a backup tool is one, and a service that is called so only if the job runs in it', async () => {
  const stack = await readFiles({
    'shop.yml': `
services:
  web: { image: web, environment: { RESTIC_REPOSITORY: /nas } }
  backup: { image: alpine }
  backup-portal: { image: portal }
  nightly: { image: restic/restic }
`,
  });
  const { services } = withoutGuessedSidecars(stack, ['web', 'backup']);
  expect(services.filter(({ backsUp }) => backsUp).map(({ name }) => name)).toEqual(['backup', 'nightly']);
});
