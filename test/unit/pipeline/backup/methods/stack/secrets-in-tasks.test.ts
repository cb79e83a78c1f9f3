// Which values of secrets running tasks give away.
import { expect, test } from 'vitest';
import { readSecretsInTasks } from '../../../../../../src/pipeline/backup/methods/stack/secrets-in-tasks.ts';
import { createInMemorySwarm } from '../../../../../support/in-memory-swarm.ts';

test('omits a secret with a template, of which a task has only the rendered text', async () => {
  const { swarm, engine } = createInMemorySwarm({
    cat: ({ argv: [, path] }) => ({ stdout: `value in ${path}` }),
  });
  const plain = await engine.secrets.create({ Name: 'plain' });
  const template = await engine.secrets.create({ Name: 'template', Templating: { Name: 'golang' } });
  const mounted = (SecretID: string, SecretName: string) => ({
    SecretID,
    SecretName,
    File: { Name: 'file' },
  });
  await engine.services.create({
    Name: 'web',
    TaskTemplate: {
      ContainerSpec: {
        Image: 'server',
        Secrets: [mounted(plain, 'plain'), mounted(template, 'template')],
      },
    },
  });
  expect(await readSecretsInTasks(swarm)).toEqual(
    new Map([['plain', Buffer.from('value in /run/secrets/file')]]),
  );
});
