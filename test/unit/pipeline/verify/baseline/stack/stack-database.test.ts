import { expect, test } from 'vitest';
import type { ServiceFacts } from '../../../../../../src/project/compose/facts.ts';
import { databaseTarget } from '../../../../../../src/pipeline/verify/baseline/stack/stack-database.ts';
import type { Swarm } from '../../../../../../src/lab/swarm/swarm.ts';
import { readFiles } from '../../../../project/compose/files.ts';

test.for(['nginx', 'redis'])('a service of the image %s has no database to dump', async (image) => {
  const { services } = await readFiles({ 'shop.yml': JSON.stringify({ services: { web: { image } } }) });
  await expect(databaseTarget({} as Swarm, services[0] as ServiceFacts)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(
      /^service web: expected a Postgres, MariaDB or MySQL server, got /,
    ) as string,
  });
});
