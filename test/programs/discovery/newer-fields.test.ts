// A compose file in a backup may be written for a newer Compose than that of this machine.
import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { requireRestorable } from '../../../src/operations/restore/find-request.ts';
import { findCompose } from '../../../src/lab/compose-program.ts';
import { runProgram } from '../../../src/support/program/command.ts';
import { needs } from '../../support/needs.ts';
import { app, machineWith, STACKS } from './machine.ts';

const WITH_HOOKS = `x-common: &common
  "pre_start": [{ command: "true" }]
services:
  app:
    <<: *common
    image: web:1
    environment: { gpus: kept }
    volumes: ["./data:/data"]
    networks: { default: { interface_name: eth1 } }
  worker: { <<: [*common], image: web:1 }
`;

/** Debian's Compose 2.26 is older than the fields of `WITH_HOOKS`. */
const isOld = await findCompose()
  .then(([program, ...words]) => runProgram(program, [...words, 'version', '--short']))
  .then(
    (version) => /^v?2\.[12]?\d\./.test(version),
    () => false,
  );

describe(
  'a field that this Compose does not know',
  needs('root', { 'a Compose older than 2.30': isOld }),
  () => {
    test('is ignored and named if it is a newer one, and a real restore is refused', async () => {
      const machine = await machineWith({
        [`${STACKS}/shop/compose.yaml`]: WITH_HOOKS,
        [`${STACKS}/shop/data/a`]: 'a',
      });
      const { all, states } = await machine.init();
      expect(states).toEqual({ shop: 'ready' });
      expect(all[0]?.notes).toEqual(
        ['app.pre_start', 'worker.pre_start', 'app.networks.default.interface_name'].map(
          (field) => `${field}: ignored, because Compose on this machine does not support it`,
        ),
      );
      const read = await machine.read('shop');
      const [stack] = read?.stacks ?? [];
      expect(stack?.services[0]?.environment).toEqual({ gpus: 'kept' });
      const original = stack?.backedUp?.files.find(({ path }) => path.endsWith('compose.yaml'));
      expect(await readFile(original?.here ?? '', 'utf8')).toBe(WITH_HOOKS);
      expect(() => requireRestorable('shop', read)).toThrow('too old for services.app.pre_start');
    });

    test('is refused if it may be a typo', async () => {
      const machine = await machineWith({
        [`${STACKS}/shop/compose.yaml`]: app([], { container_name: 'shop', volums: ['./data:/data'] }),
      });
      const { all } = await machine.init();
      expect(all).toMatchObject([
        { state: 'unreadable', notes: [expect.stringMatching(/volums.* not allowed.*a newer Compose/)] },
      ]);
    });
  },
);
