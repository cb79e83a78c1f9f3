// A guest with IPVS and a Docker engine. Its kernel is User-Mode Linux, which needs no KVM, and is several times faster than an emulator. It
// is still a slow host, and it has no nftables and no route out.
import { readFileSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { connect, unreachableReason } from '../../../src/lab/engine/connect.ts';
import { debianImage } from '../../../src/lab/image/debian.ts';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import { minutes } from '../../../src/support/clock.ts';
import { waitUntil } from '../../../src/support/poll.ts';

const RECIPE: ImageRecipe = {
  role: 'guest',
  registry: 'none',
  debian: {
    packages: ['user-mode-linux', 'kmod', 'docker.io', 'iproute2', 'iptables', 'socat'],
    // Its nftables lacks IPv4. Without the module, programs can tell that they have to use the older iptables.
    after: [
      `chroot "$1" sh -ec 'mv /usr/lib/uml/modules /usr/lib/modules
        find /usr/lib/modules -name "nf_tables.ko*" -delete
        depmod $(ls /usr/lib/modules)
        update-alternatives --set iptables /usr/sbin/iptables-legacy'`,
    ],
    files: { init: readFileSync(join(import.meta.dirname, 'init.sh'), 'utf8') },
  },
};

/** The guest ends with this process. */
const ISOLATED = [
  '--pdeathsig',
  'KILL',
  'unshare',
  '--net',
  '--mount',
  '--pid',
  '--fork',
  '--kill-child=KILL',
];

export interface Guest extends AsyncDisposable {
  /** For --engine. */
  readonly address: string;
}

export async function bootGuest(): Promise<Guest> {
  await using started = new AsyncDisposableStack();
  const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-guest-'));
  started.defer(() => rm(cwd, { recursive: true, force: true }));
  await makeDisk(cwd);
  const log = join(cwd, 'console.log');
  const machine = execa('setpriv', [...ISOLATED, 'sh', join(import.meta.dirname, 'boot.sh')], {
    cwd,
    stdio: ['ignore', { file: log, append: true }, { file: log, append: true }],
    reject: false,
  });
  started.defer(async () => {
    machine.kill('SIGKILL');
    await machine;
  });
  const address = `unix://${join(cwd, 'docker.sock')}`;
  const hasBooted = async () => {
    if (machine.nodeChildProcess.exitCode !== null) return { giveUp: await readFile(log, 'utf8') };
    const reason = await unreachableReason(connect(address));
    return reason === undefined ? { done: true } : { notYet: reason };
  };
  await waitUntil('the engine of the guest', hasBooted, { limit: minutes(5) });
  const held = started.move();
  return { address, [Symbol.asyncDispose]: () => held.disposeAsync() };
}

async function makeDisk(cwd: string): Promise<void> {
  const root = join(cwd, 'root');
  await mkdir(root);
  await execa('tar', [
    '--extract',
    '--numeric-owner',
    '--file',
    await debianImage(RECIPE),
    '--directory',
    root,
  ]);
  await execa('mke2fs', ['-q', '-t', 'ext4', '-O', '^has_journal', '-d', root, 'disk', '30G'], { cwd });
  await rename(join(cwd, 'disk'), join(root, 'disk'));
}
