// A seed script that can't run is refused before a lab starts. test/backup-jobs/init-job.test.ts runs one.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readStacks } from '../../../../src/pipeline/deploy/session.ts';
import { planSeed } from '../../../../src/pipeline/seed/seed.ts';
import { createJobProject } from '../../../support/job-project.ts';

const { home, write } = await createJobProject();
const base = join(home, 'drills');
await write('shop.yml', { services: { web: { image: 'web' } } });
await write('seed.sh', '#!/bin/sh\n');
await write('windows.sh', '#!/bin/sh\r\n');
const stacks = await readStacks({ stack: { shop: '../shop.yml' } }, base);

test.for([
  ['../missing.sh', 'web', 'seed[1]: ../missing.sh does not exist'],
  ['../drills', 'web', 'seed[1]: drills: '],
  ['../windows.sh', 'web', 'windows.sh has Windows line endings'],
  ['../seed.sh', 'wbe', 'wbe'],
] as const)('refuses %s in %s', ([run, service, reason]) => {
  expect(() => planSeed([{ run, in: service }], stacks, base)).toThrow(reason);
});
