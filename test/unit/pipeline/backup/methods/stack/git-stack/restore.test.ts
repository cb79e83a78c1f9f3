// What an operator types to deploy a recorded stack: variables that are not set are replaced by nothing, also in passwords.
import { expect, test } from 'vitest';
import { deployCommand } from '../../../../../../../src/pipeline/backup/methods/stack/git-stack/restore.ts';

test('prints a deployment from the directory of the stack, with the values of its env file', () => {
  const stack = { stack: 'shop', prefix: 'stacks/shop/', compose: ['shop.yml', 'live.yml'] };
  expect(deployCommand({ ...stack, env: '.env' })).toBe(
    '(cd stack/stacks/shop/ && set -a && . ./.env && docker stack deploy --with-registry-auth --compose-file shop.yml --compose-file live.yml shop)',
  );
});

test('prints a deployment from where the services have their mounted files', () => {
  const stack = { stack: 'shop', prefix: '', compose: ['shop.yml'], directory: '/srv/shop' };
  expect(deployCommand(stack)).toBe(
    '(cd /srv/shop && docker stack deploy --with-registry-auth --compose-file shop.yml shop)',
  );
});
