// Which engine the `swarm` commands work on: the one that the docker CLI of this shell uses, and never another one of this host.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withManager } from '../../../../../src/cli/commands/swarm/swarm-manager.ts';

const REMOTE = 'ssh://root@manager.invalid';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  const meta = join(home, 'contexts/meta', createHash('sha256').update('other').digest('hex'));
  await mkdir(meta, { recursive: true });
  await writeFile(
    join(meta, 'meta.json'),
    JSON.stringify({ Name: 'other', Endpoints: { docker: { Host: REMOTE } } }),
  );
  for (const name of ['DOCKER_HOST', 'DOCKER_CONTEXT']) vi.stubEnv(name, undefined);
  vi.stubEnv('DOCKER_CONFIG', home);
});
afterEach(() => rm(home, { recursive: true }));

const open = (): Promise<string> => withManager({ dataRoot: home }, async ({ name }) => name);

test('refuses the engine of another host that DOCKER_CONTEXT names', async () => {
  vi.stubEnv('DOCKER_CONTEXT', 'other');
  await expect(open()).rejects.toThrow(`expected a local Docker socket (unix://…), got "${REMOTE}"`);
});

test('refuses the one that `docker context use` chose, also while it does not answer', async () => {
  await writeFile(join(home, 'config.json'), JSON.stringify({ currentContext: 'other' }));
  await expect(open()).rejects.toThrow(`expected a local Docker socket (unix://…), got "${REMOTE}"`);
});

test('takes an empty DOCKER_HOST as not set', async () => {
  vi.stubEnv('DOCKER_HOST', '');
  await expect(open()).resolves.toBe('this host');
});

test('never takes a rootless engine for the one of this host, which may be stopped', async () => {
  let requests = 0;
  const rootless = createServer((_, response) => {
    requests++;
    response.end('OK');
  }).listen(join(home, 'docker.sock'));
  await once(rootless, 'listening');
  vi.stubEnv('XDG_RUNTIME_DIR', home);
  await expect(open()).resolves.toBe('this host');
  rootless.close();
  expect(requests).toBe(0);
});
