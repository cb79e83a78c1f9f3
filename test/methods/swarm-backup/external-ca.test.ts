// A swarm whose certificates are signed by a CA outside of it, which is down when a backup is made: Swarm refuses each change of the swarm's
// own settings meanwhile.
import { execa } from 'execa';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import { openStage, seedService, seenInside, type Stage } from '../../support/swarm-backup-stage.ts';
import { needs } from '../../support/needs.ts';

let stage: Stage;
let value: string;
/** Another machine, with only the CA. */
let ca: Node;

const manager = (): Node => stage.swarm.node('manager-1');
const sh = (node: Node, script: string): Promise<string> => node.exec(['sh', '-c', script]);

const USAGES = ['signing', 'key encipherment', 'server auth', 'client auth'];
const POLICY = { signing: { default: { usages: USAGES, expiry: '2160h' } } };
const KEY = { algo: 'ecdsa', size: 256 };

/** What the CA needs to run: its program, its certificate, and one for its own address. */
async function makeCa(address: string): Promise<Buffer> {
  const path = await mkdtemp(join(tmpdir(), 'swarm-drill-ca-'));
  try {
    await writeFile(join(path, 'policy.json'), JSON.stringify(POLICY));
    await writeFile(join(path, 'root.json'), JSON.stringify({ CN: 'swarm-ca', key: KEY }));
    await writeFile(
      join(path, 'server.json'),
      JSON.stringify({ CN: 'ca-server', hosts: [address], key: KEY }),
    );
    const script = `set -e
      cfssl gencert -initca root.json | cfssljson -bare root
      cfssl gencert -ca root.pem -ca-key root-key.pem -config policy.json server.json | cfssljson -bare server
      cp -L "$(which cfssl)" $(ldd "$(which cfssl)" | grep -o '/[^ ]*sqlite3[^ ]*') .`;
    await execa('bash', ['-c', script], { cwd: path });
    return Buffer.from((await execa('tar', ['--create', '.'], { cwd: path, encoding: 'buffer' })).stdout);
  } finally {
    await rm(path, { recursive: true });
  }
}

const serveCa = (): Promise<string> =>
  sh(
    ca,
    `cd /ca && LD_LIBRARY_PATH=/ca setsid ./cfssl serve -address 0.0.0.0 -ca root.pem -ca-key root-key.pem -config policy.json \
    -tls-cert server.pem -tls-key server-key.pem >log 2>&1 </dev/null & echo $! >/ca/pid`,
  );

beforeAll(async () => {
  stage = await openStage('external-ca');
  const other = { name: 'ca', role: 'worker' } as const;
  ca = await stage.site.startNode(other);
  const address = stage.site.addressOf(other);
  const files = await makeCa(address);
  for (const node of [ca, manager()])
    await node.exec(['sh', '-c', 'mkdir /ca && tar --extract --directory /ca'], { input: files });
  await serveCa();
  const url = `protocol=cfssl,url=https://${address}:8888/api/v1/cfssl/sign,cacert=/ca/root.pem`;
  await sh(manager(), `docker swarm ca --rotate --quiet --ca-cert /ca/root.pem --external-ca ${url}`);
  value = await seedService(stage.swarm, manager());
  await sh(ca, 'pkill cfssl');
});
afterAll(() => stage?.[Symbol.asyncDispose]());

test('backs up while the external CA is down, and says that a restore needs it', needs('cfssl'), async () => {
  await expect(sh(manager(), 'docker swarm update --snapshot-interval 9999')).rejects.toThrow(/external CA/);
  const made = await stage.backup(manager().volume, 'swarm.age');
  expect(made.exitCode, made.stderr).toBe(0);
  await sh(manager(), 'docker swarm leave --force');
  const refused = await stage.restore(manager().volume, 'swarm.age');
  expect(refused.exitCode).toBe(1);
  expect(refused.stderr).toContain(
    'Start the external CA of the swarm first (this host has to reach https://',
  );
  await serveCa();
  const restored = await stage.restore(manager().volume, 'swarm.age');
  expect(restored.exitCode, restored.stderr).toBe(0);
  expect(await seenInside(manager())).toContain(value);
});
