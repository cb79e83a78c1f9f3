// What a new task of a service has, in a swarm in memory.
import { expect, test } from 'vitest';
import { newTaskHasItsFiles } from '../../../../../../src/pipeline/verify/baseline/swarm/new-task.ts';
import { readMountedFiles } from '../../../../../../src/pipeline/verify/baseline/mounted.ts';
import { WHY_UNREAD } from '../../../../../../src/pipeline/verify/baseline/wording.ts';
import type { Program } from '../../../../../support/in-memory-engine.ts';
import { createInMemorySwarm } from '../../../../../support/in-memory-swarm.ts';

/** Observes a service with one secret. @param before what `cat` does in the old task @param after in the new one */
async function observe(before: Program, after = before) {
  let cat = before;
  const { swarm, engine } = createInMemorySwarm({ cat: (call) => cat(call) });
  const SecretID = await engine.secrets.create({ Name: 'key', Data: '' });
  const Secrets = [{ SecretID, SecretName: 'key', File: { Name: 'key', UID: '0', GID: '0', Mode: 0o400 } }];
  await engine.services.create({
    Name: 'web',
    TaskTemplate: { ContainerSpec: { Image: 'server', Secrets } },
  });
  const baseline = await readMountedFiles(swarm);
  cat = after;
  return newTaskHasItsFiles(swarm, 'web', baseline).observe();
}

const prints =
  (stdout: string): Program =>
  () => ({ stdout });

test('accepts a new task with the same secret, and finds one with another', async () => {
  expect(await observe(prints('secret'))).toMatchObject({ compared: 1, differences: [] });
  expect(await observe(prints('secret'), prints('other'))).toMatchObject({
    reasons: [{ code: 'mounted-file-changed', subject: '/run/secrets/key in web', is: 'fault' }],
  });
});

test('is unproven, with the reason, where the image has no program that reads files', async () => {
  const missing: Program = () => ({
    exitCode: 127,
    stderr: 'exec: "cat": executable file not found in $PATH',
  });
  expect(await observe(missing)).toMatchObject({
    reasons: [
      {
        code: 'baseline-lacks-mounted-files',
        is: 'doubt',
        params: {
          files: [
            {
              file: '/run/secrets/key in web',
              reason: expect.stringContaining(WHY_UNREAD.failed(127, 'exec: "cat"')),
            },
          ],
        },
      },
    ],
  });
});
