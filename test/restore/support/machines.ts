// New machines as a hoster hands them over: Debian with systemd, Docker, Compose and sshd, and a user `ann` in the group `docker`. Each is a
// container in an embedded lab, without a registry. All of them have this program, and one folder of the test, at /mnt.
import { mkdir, realpath, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { outputOf, retryUnstarted } from '../../../src/lab/engine/process.ts';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import { debianImage } from '../../../src/lab/image/debian.ts';
import { localReference, toolsRecipe } from '../../../src/lab/image/images.ts';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import { seconds } from '../../../src/support/clock.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import type { Files } from '../../compose/support/projects.ts';
import { type StandInImage, writeImageArchive } from '../../support/image-archive.ts';
import { ROOT } from '../../support/program.ts';
import { type HosterEngine, openHosterEngine } from './hoster-engine.ts';

const RECIPE: ImageRecipe = {
  role: 'new-machine',
  registry: { base: 'debian:trixie-slim' },
  debian: {
    packages: [
      ...[
        'systemd',
        'docker.io',
        'docker-cli',
        'docker-compose',
        'iptables',
        'iproute2',
        'procps',
        'libstdc++6',
        'libatomic1',
      ],
      ...['restic', 'borgbackup', 'rclone', 'openssh-server', 'openssh-client', 'curl', 'git'],
    ],
  },
};

const PROGRAM =
  '#!/bin/sh\nNODE_COMPILE_CACHE=/mnt/compiled/$(id -u) exec /mnt/node /mnt/program/lib/cli/main.ts "$@"\n';

const SET_UP = `useradd --create-home --uid 4242 --groups docker --password '*' ann
install /mnt/swarm-drill /usr/local/bin/
install -d -m 1777 /mnt/compiled
ln -s /usr/bin/env /usr/local/bin/npx
[ -e /mnt/ssh-key ] || flock /mnt sh -c '[ -e /mnt/ssh-key ] || ssh-keygen -q -t ed25519 -N "" -f /mnt/ssh-key'
for home in /root /home/ann; do
  mkdir -p $home/.ssh
  flock /mnt cp /mnt/ssh-key $home/.ssh/id_ed25519
  cp /mnt/ssh-key.pub $home/.ssh/authorized_keys
  printf 'StrictHostKeyChecking no\\nLogLevel error\\n' >$home/.ssh/config
done
chown -R ann: /home/ann /srv`;

/** Docker's two image stores. `containerd` is the default since Docker 29. */
export const IMAGE_STORES = ['classic', 'containerd'] as const;
export type ImageStore = (typeof IMAGE_STORES)[number];

/** `IMAGE_STORE=containerd` runs any test of a restore on that store. */
export const CHOSEN_STORE = IMAGE_STORES.find((one) => one === process.env['IMAGE_STORE']);

const USE_CONTAINERD = `mkdir -p /etc/docker; echo '{"features":{"containerd-snapshotter":true}}' >/etc/docker/daemon.json
systemctl restart docker; docker info | grep io.containerd.snapshotter`;

export interface Ended {
  readonly exitCode: number;
  /** Both streams. `SHOW=1` prints them. */
  readonly said: string;
}

export interface Shell {
  sh(script: string): Promise<Ended>;
  /** The same, which has to succeed. @returns what it has printed, trimmed */
  ok(script: string): Promise<string>;
}

export interface NewMachine {
  readonly root: Shell;
  readonly ann: Shell;
  /** With its disks. */
  burn(): Promise<void>;
}

/** The tools of a restore, which a machine without a registry gets with `docker load`. */
export const TOOLS: StandInImage = { names: [localReference(toolsRecipe)], base: toolsRecipe };

export class Hoster implements AsyncDisposable {
  /** What the machines have at /mnt. */
  readonly shared: string;
  readonly #lab: HosterEngine;

  private constructor(lab: HosterEngine) {
    this.#lab = lab;
    this.shared = lab.directoryOf('shared');
  }

  static async open(): Promise<Hoster> {
    const lab = await openHosterEngine(RECIPE);
    const hoster = new Hoster(lab);
    const { engine } = lab;
    await engine.volumes.create({ Name: 'shared' });
    await engine.networks.create({
      Name: 'hoster',
      Internal: true,
      IPAM: { Config: [{ Subnet: '172.31.250.0/24' }] },
    });
    await hoster.write({ 'swarm-drill': PROGRAM });
    const tools = await debianImage(toolsRecipe);
    await Promise.all([
      hoster.link(process.execPath, 'node'),
      // Without a directory `src`, the program behaves as an installed package.
      hoster.link(join(ROOT, 'src'), 'program/lib'),
      ...['package.json', 'docs', 'node_modules'].map((name) =>
        hoster.link(join(ROOT, name), `program/${name}`),
      ),
      // Root would build them from Debian's packages.
      hoster.link(tools, `cache/images/${basename(tools)}`),
      hoster.addImages('tools.tar', [TOOLS]),
    ]);
    return hoster;
  }

  /** Shares a file or folder of this machine that nobody writes to. */
  async link(path: string, name: string): Promise<void> {
    const [from, to] = [await realpath(path), join(this.shared, name)];
    await mkdir(dirname(to), { recursive: true });
    await execa('cp', ['-aT', '--link', from, to]).catch(() => execa('cp', ['-aT', from, to]));
  }

  async addImages(name: string, images: readonly StandInImage[]): Promise<void> {
    await this.link(
      await cached(`test-images/restore@${keyOf(images)}`, (path) => writeImageArchive(images, path)),
      name,
    );
  }

  /** @param files by path below /mnt */
  async write(files: Files): Promise<void> {
    for (const [name, content] of Object.entries(files)) {
      await mkdir(dirname(join(this.shared, name)), { recursive: true });
      await writeFile(
        join(this.shared, name),
        typeof content === 'string' || Buffer.isBuffer(content) ? content : stringify(content),
      );
    }
  }

  /** @param number the end of its address */
  async rent(
    name: string,
    number: number,
    store: ImageStore = CHOSEN_STORE ?? 'classic',
  ): Promise<NewMachine> {
    const { containers } = this.#lab.engine;
    const id = await containers.create({
      name,
      Image: localReference(RECIPE),
      Hostname: name,
      Entrypoint: ['/lib/systemd/systemd'],
      Env: [
        'container=docker',
        'SYSTEMD_PROC_CMDLINE=SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1',
        'SWARM_DRILL_OFFLINE=1',
      ],
      Volumes: { '/var/lib/containerd': {}, '/srv': {} },
      HostConfig: {
        Privileged: true,
        Binds: ['shared:/mnt', ...(await this.#lab.createDataRoot())],
        Tmpfs: { '/run': 'rw,exec' },
        CgroupnsMode: 'private',
        NetworkMode: 'hoster',
      },
      NetworkingConfig: {
        EndpointsConfig: { hoster: { IPAMConfig: { IPv4Address: `172.31.250.${number}` } } },
      },
    });
    await containers.start(id);
    const shellOf = (user: string, env: readonly string[] = []): Shell => {
      const sh = async (script: string): Promise<Ended> => {
        const { exitCode, stdout } = await retryUnstarted(async () =>
          outputOf(await containers.startProcess(id, ['bash', '-ec', `exec 2>&1\n${script}`], { user, env })),
        );
        if (process.env['SHOW']) process.stderr.write(`${user}@${name}$ ${script}\n${stdout}[${exitCode}]\n`);
        return { exitCode, said: stdout };
      };
      const ok = async (script: string): Promise<string> => {
        const { exitCode, said } = await sh(script);
        if (exitCode !== 0) throw new Error(`${script}: exit code ${exitCode}:\n${said}`);
        return said.trim();
      };
      return { sh, ok };
    };
    const root = shellOf('root', ['SWARM_DRILL_CACHE=/mnt/cache']);
    // systemd does this on a real machine, and not in a container.
    await root.ok(`mount --make-rshared /\n${SET_UP}`);
    await waitUntil('the machine', async () => ({ done: await root.ok('docker info >/dev/null 2>&1') }), {
      limit: seconds(180),
    });
    if (store === 'containerd') await root.ok(USE_CONTAINERD);
    return { root, ann: shellOf('ann'), burn: () => containers.remove(id) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#lab[Symbol.asyncDispose]();
  }
}

/** Returns the commands that a restore has printed below the task with these words, as one script. */
export function commandsAfter(said: string, words: string): string {
  const [, commands] = /^.*\n((?: {7}\S.*\n?)+)/.exec(said.slice(said.lastIndexOf(words))) ?? [];
  if (!said.includes(words) || commands === undefined)
    throw new Error(`no commands after "${words}":\n${said}`);
  return commands;
}

/** Prints all that an engine has, and when its containers have started. */
export const INVENTORY = `docker ps -aq | xargs -r docker inspect --format '{{.Name}} {{.Id}} {{.State.Status}} {{.State.StartedAt}}' | sort
docker volume ls -q; docker network ls --format '{{.Name}}'; docker images --format '{{.Repository}}:{{.Tag}}' | sort`;
