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

test.for([
  ['a client', {}, true],
  ['a server with its own data', { volumes: ['/srv/second:/var/lib/postgresql/data'] }, false],
  ['a server with options', { command: '-c fsync=on' }, false],
  ['a service that names no other server', { environment: {} }, false],
] as const)('tells %s with the image of a database, in which the job runs', async ([, fields, isSidecar]) => {
  const save = { image: 'postgres:17', command: '/save.sh', environment: { PGHOST: 'db' }, ...fields };
  const stack = await readFiles({
    'shop.yml': JSON.stringify({ services: { db: { image: 'postgres:17' }, save } }),
  });
  const kindsWith = (job: string[]) =>
    withoutGuessedSidecars(stack, job).services.map(({ database }) => database);
  expect(kindsWith(['save'])).toEqual(['postgres', isSidecar ? undefined : 'postgres']);
  expect(kindsWith([])).toEqual(['postgres', 'postgres']);
});
