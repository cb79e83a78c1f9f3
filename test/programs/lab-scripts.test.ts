// The lab's shell scripts on other machines than this one. They run in namespaces of their own, with stubs for what would change anything.
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test, vi } from 'vitest';
import { needs } from '../support/needs.ts';
import { ROOT } from '../support/program.ts';

const ISOLATED = needs('root', 'unshare');
const NAMESPACES = ['--mount', '--net', '--pid', '--fork', '--kill-child'];

/** @param stubs the body of each program @param prepare shell commands, after /proc, /run, /sys and /var/lib have been emptied */
async function runScript(name: string, stubs: Record<string, string>, prepare = ''): Promise<string> {
  const bin = await mkdtemp(join(tmpdir(), 'swarm-drill-stubs-'));
  onTestFinished(() => rm(bin, { recursive: true }));
  for (const program of ['grep', 'rm', 'sleep']) await symlink(`/bin/${program}`, join(bin, program));
  for (const [program, body] of Object.entries(stubs))
    await writeFile(join(bin, program), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  const script = `for path in /run /sys /var/lib /proc; do mount -t tmpfs tmpfs $path; done\n${prepare}\nPATH=$0 exec /bin/sh "$1"`;
  const path = join(import.meta.dirname, '../../src/lab', name);
  const options = { timeout: 20_000, killSignal: 'SIGKILL' } as const;
  return (await execa('unshare', [...NAMESPACES, 'sh', '-ec', script, bin, path], options)).stdout;
}

test("a node starts in an image without containerd, such as Docker 29's", ISOLATED, async () => {
  const printed = await runScript('node-start.sh', { iptables: '', mount: '', dockerd: 'echo "$@"' });
  expect(printed).toBe('--log-level info --host unix:///run/docker.sock');
});

test.for([
  ['as root', '         0          0 4294967295', 'ip_vs'],
  ['rootless', '         0       1000          1\n         1     100000      65536', ''],
] as const)('an engine that runs %s, on a kernel with IPVS', ISOLATED, async ([, ids, features]) => {
  const kernel = `mkdir /proc/net /proc/self; touch /proc/net/ip_vs; echo '${ids}' >/proc/self/uid_map`;
  expect(await runScript('kernel.sh', { ip: 'exit 1' }, kernel)).toBe(features);
});

test.for([
  ['60', true],
  ['86400s', true],
  ['1m', true],
  ['0.5h', true],
  ['1d', true],
  ['0.01', false],
  ['0.001m', false],
  ['0h', false],
] as const)("a loop's `sleep %s` waits for the next night: %s", needs('Linux'), async ([time, waits]) => {
  const sleeping = execa('sh', [join(ROOT, 'src/pipeline/backup/job/sleep.sh'), time]);
  const file = `/dev/shm/.swarm-drill-sleep.${sleeping.pid}`;
  if (waits) await vi.waitFor(() => rm(file), 10_000);
  expect((await sleeping).exitCode).toBe(0);
});
