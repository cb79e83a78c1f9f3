// Which stored login belongs to the registry of an image.
import { expect, test } from 'vitest';
import { readLogins } from '../../../../src/lab/swarm/registry-login.ts';

const auth = (login: string) => ({ auth: Buffer.from(login).toString('base64') });
const config = {
  auths: { 'https://index.docker.io/v1/': auth('hub:a:b'), 'registry.example:5000': auth('own:c') },
};

test.for([
  ['acme/app:1', 'hub'],
  ['docker.io/acme/app:1', 'hub'],
  ['index.docker.io/acme/app:1', 'hub'],
  ['registry.example:5000/app', 'own'],
  ['ghcr.io/acme/app', undefined],
])('%s is pulled as %s', async ([image = '', username]) => {
  const find = await readLogins({ exec: async () => JSON.stringify(config) });
  expect(await find(image)).toEqual(username && expect.objectContaining({ username }));
});
