// A manager that is cut off from the others must not become a second cluster of the same identity. The managers that answer here have a
// certificate made by OpenSSL.
import { duplexPair, type Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { expect, test, vi } from 'vitest';
import { forceNewCluster } from '../../src/pipeline/restore/recoveries/force-new-cluster.ts';
import { runProgram } from '../../src/support/program/command.ts';
import type { Swarm } from '../../src/lab/swarm/swarm.ts';
import { failureOf } from '../support/method-lab.ts';

/** Key and certificate of a manager of the cluster `cluster-1`, as one PEM text. */
const createManagerCertificate = (): Promise<string> =>
  runProgram('openssl', [
    ...['req', '-x509', '-nodes', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256'],
    ...['-subj', '/O=cluster-1/OU=swarm-manager/CN=manager-2', '-keyout', '-', '-out', '-'],
  ]);

test('refuses to force a new cluster on a manager that is cut off from others that run', async () => {
  const pem = await createManagerCertificate();
  const answer = async (): Promise<Duplex> => {
    const [client, server] = duplexPair();
    new TLSSocket(server, { isServer: true, key: pem, cert: pem }).on('error', () => undefined);
    return client;
  };
  const init = vi.fn(async () => undefined);
  const RemoteManagers = ['10.0.0.1', '10.0.0.2'].map((address) => ({ NodeID: '', Addr: `${address}:2377` }));
  const manager = {
    name: 'manager-1',
    address: '10.0.0.1',
    engine: { info: async () => ({ Swarm: { NodeID: 'node-1', RemoteManagers } }), swarm: { init } },
    dial: (_port: number, address: string) =>
      address === '10.0.0.1' ? answer() : Promise.reject(new Error('no answer')),
  };
  const swarm = { managers: [manager], site: { dial: answer } } as unknown as Swarm;
  expect(await failureOf(forceNewCluster(swarm))).toMatchObject({
    code: 'others-alive',
    message: 'other managers of this swarm answer at 10.0.0.2:2377',
  });
  expect(init).not.toHaveBeenCalled();
});
