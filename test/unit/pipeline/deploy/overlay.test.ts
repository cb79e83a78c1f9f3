// The compose file that is merged over the user's own.
import { expect, test } from 'vitest';
import { asComposeFile, heldBack } from '../../../../src/pipeline/deploy/overlay.ts';
import { readFiles } from '../../project/compose/files.ts';

test('holds every service back, and mounts the added volumes', async () => {
  const stack = await readFiles({ 'shop.yml': 'services: { web: { image: a }, db: { image: a } }' });
  const held = (name: string) => ({
    placement: { constraints: [`node.labels.drill.start.shop_${name} == yes`] },
  });
  expect(heldBack(stack, new Map([['shop_db', new Map([['shop_files', '/files']])]]))).toEqual({
    services: { web: { deploy: held('web') }, db: { deploy: held('db'), volumes: ['shop_files:/files'] } },
    volumes: { shop_files: { external: true } },
  });
});

test('escapes a dollar sign in values, and not in keys', () => {
  expect(asComposeFile({ labels: { a$b: 'c$d' }, command: ['$1'] })).toBe(
    '{"labels":{"a$b":"c$$d"},"command":["$$1"]}',
  );
});
