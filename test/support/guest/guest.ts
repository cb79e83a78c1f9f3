// A virtual machine with Debian's kernel, which has IPVS and nftables, and with a Docker engine. QEMU emulates its processors, so it needs
// no KVM, and it is also a host that is many times slower than this one. It has no route out.
import { readFileSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { connect, unreachableReason } from '../../../src/lab/engine/connect.ts';
import { debianImage } from '../../../src/lab/image/debian.ts';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import { minutes } from '../../../src/support/clock.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { AsyncDisposableStack } from '../../../src/support/backports/backports.ts';

const RECIPE: ImageRecipe = {
  role: 'guest',
  registry: 'none',
  debian: {
    packages: ['linux-image-cloud-amd64', 'tiny-initramfs', 'kmod', 'docker.io', 'iproute2', 'socat'],
    after: [
      `chroot "$1" sh -ec 'cp /boot/vmlinuz-* /boot/vmlinuz
        mktirfs -o /boot/initrd.img -m no -M no --include-modules=virtio_blk $(ls /usr/lib/modules)'`,
    ],
    files: { init: readFileSync(join(import.meta.dirname, 'init.sh'), 'utf8') },
  },
};

/** The guest ends with this process. */
const ISOLATED = ['--pdeathsig', 'KILL', 'unshare', '--net', '--pid', '--fork', '--kill-child=KILL'];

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
    if (machine.exitCode !== null) return { giveUp: await readFile(log, 'utf8') };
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
  for (const name of ['vmlinuz', 'initrd.img']) await copyFile(join(root, 'boot', name), join(cwd, name));
  await execa('mke2fs', ['-q', '-t', 'ext4', '-O', '^has_journal', '-d', root, 'disk', '30G'], { cwd });
  await rm(root, { recursive: true });
}
