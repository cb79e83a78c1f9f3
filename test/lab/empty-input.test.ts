// A program that reads an empty input gets its end. The engine loses it only now and then, so many programs start at the same time.
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, inject, test } from 'vitest';
import { outputOf } from '../../src/lab/engine/process.ts';
import { Scope } from '../../src/support/scope.ts';
import { Site } from '../../src/lab/swarm/site.ts';

const ROUNDS = 100;
const emptyInputs = () => [undefined, '', Buffer.alloc(0), Readable.from([])];

test('every program sees the end of an empty input', async () => {
  await using scope = new Scope();
  const site = await Site.open({ lab: inject('lab'), run: `input-${process.pid}`, drill: 'input', scope });
  const node = await site.startNode({ name: 'manager-1', role: 'manager' });
  for (let round = 0; round < ROUNDS; round++)
    await Promise.all(
      [...emptyInputs(), ...emptyInputs()].map(async (input) => {
        const ended = outputOf(await node.startProcess(['wc', '-c']), input);
        const late = sleep(30_000, `it still waits in round ${round}`, { ref: false });
        expect(await Promise.race([ended, late])).toEqual({ stdout: '0\n', stderr: '', exitCode: 0 });
      }),
    );
});
