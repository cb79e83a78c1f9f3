import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { routingMeshAnswers } from '../../../../../src/pipeline/verify/baseline/routing-mesh.ts';
import type { Swarm } from '../../../../../src/lab/swarm/swarm.ts';
import { duplexOf } from '../../../../support/duplex.ts';

/** Relays as the `nc` of a node does: it stays open for as long as its input is. */
const RELAY = `const socket = require('net').connect(process.argv[1], '127.0.0.1');
process.stdin.pipe(socket.on('error', () => {})).pipe(process.stdout, { end: false });
setInterval(() => {}, 1000);`;

/** A node behind which a real server answers, a moment after it got the request. */
async function nodeWith(name: string, status: number) {
  const server = createServer((_request, response) => setTimeout(() => response.writeHead(status).end(), 50));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const dial = async () => {
    const relay = spawn(process.execPath, ['-e', RELAY, String((server.address() as AddressInfo).port)]);
    onTestFinished(() => void relay.kill());
    return duplexOf({ readable: relay.stdout, writable: relay.stdin });
  };
  return { name, dial };
}

const swarmOf = (nodes: object[], hasIpvs = true) => ({ nodes, kernel: { hasIpvs } }) as unknown as Swarm;

test('passes if every node answers, although the connection stays open', async () => {
  const swarm = swarmOf([await nodeWith('manager-1', 200), await nodeWith('worker-1', 200)]);
  expect(await routingMeshAnswers(swarm, 80).observe()).toMatchObject({ compared: 2, differences: [] });
});

test('names the node that answers with an error', async () => {
  const worker = await nodeWith('worker-1', 503);
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, 'now');
  onTestFinished(() => clock.mockRestore());
  // The limit is over once the node has been asked.
  const dial = () => (clock.mockImplementation(() => now() + 60_000), worker.dial());
  expect(await routingMeshAnswers(swarmOf([{ ...worker, dial }]), 80).observe()).toMatchObject({
    compared: 1,
    reasons: [
      {
        code: 'routing-mesh-not-answering',
        subject: 'worker-1',
        is: 'fault',
        params: { error: 'waited 45.0 s for an answer from worker-1: HTTP/1.1 503 Service Unavailable' },
      },
    ],
  });
});

test("is unproven if the kernel of the lab's engine has no IPVS", async () => {
  expect(await routingMeshAnswers(swarmOf([], false), 80).observe()).toMatchObject({
    reasons: [{ code: 'kernel-lacks-ipvs', is: 'doubt' }],
  });
});
