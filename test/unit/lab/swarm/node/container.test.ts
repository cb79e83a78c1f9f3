// On which engine the container of a node is created.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import type { LabFacts } from '../../../../../src/lab/lab.ts';
import { startNodeContainer } from '../../../../../src/lab/swarm/node/container.ts';
import { HttpServer } from '../../../../support/http-server.ts';

const engine = () =>
  HttpServer.start(({ method }) =>
    method === 'GET' ? { status: 200, body: {} } : { status: 500, body: { message: 'no room' } },
  );

test('creates a node on the engine of the lab, also if the settings of Testcontainers name another', async () => {
  const home = await mkdtemp(join(os.tmpdir(), 'swarm-drill-test-'));
  await using other = await engine();
  await using named = await engine();
  const addressOf = ({ url }: HttpServer): string => url.replace('http:', 'tcp:');
  await writeFile(join(home, '.testcontainers.properties'), `tc.host=${addressOf(other)}\n`);
  vi.spyOn(os, 'homedir').mockReturnValue(home);
  // It changes these.
  for (const name of ['DOCKER_HOST', 'DOCKER_TLS_VERIFY', 'DOCKER_CERT_PATH', 'TESTCONTAINERS_RYUK_DISABLED'])
    vi.stubEnv(name, '');
  const lab: LabFacts = {
    host: addressOf(named),
    kind: 'engine',
    description: '',
    images: [{ role: 'node', reference: 'node:1', digest: '', source: '', origin: 'registry' }],
    template: 'template',
  };
  const spec = {
    name: 'manager-1',
    role: 'manager',
    address: '172.31.240.2',
    network: 'site',
    volume: 'disk',
    labels: {},
    script: '',
  } as const;
  await expect(startNodeContainer(lab, spec)).rejects.toThrow('no room');
  const created = ({ received }: HttpServer) => received.filter(({ method }) => method === 'POST').length;
  expect({ named: created(named), other: created(other) }).toEqual({ named: 1, other: 0 });
  await rm(home, { recursive: true });
});
