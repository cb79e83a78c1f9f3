// A container of production, without an engine: an image in a chroot. Only for a process with its own mounts, network and process ids.
import { appendFile, mkdir, open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { debianImage } from '../../../src/lab/image/debian.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { configOf, type StandInImage } from '../../support/image-archive.ts';

/** What Docker sets for an image that has none. */
const PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

type Variables = Readonly<Record<string, string>>;

interface ImageConfig {
  readonly Entrypoint?: readonly string[];
  readonly Cmd?: readonly string[];
  readonly Env: readonly string[];
  readonly WorkingDir: string;
}

export interface ContainerOptions {
  readonly env?: Variables;
  /** Folders of this machine, by their path in the container. */
  readonly mounts?: Readonly<Record<string, string>>;
}

interface RunOptions {
  readonly user?: string;
  readonly input?: string;
}

export interface Started {
  stop(): Promise<void>;
}

export class Container {
  readonly root: string;
  readonly #config: ImageConfig;
  readonly #env: Variables;

  private constructor(root: string, config: ImageConfig, env: Variables) {
    this.root = root;
    this.#config = config;
    this.#env = env;
  }

  /** Unpacks the image into `root`. All containers share one network, in which each is called `db`, too. */
  static async create(root: string, image: StandInImage, { env = {}, mounts = {} }: ContainerOptions) {
    await mkdir(root);
    const tar = await debianImage(image.base);
    await execa('tar', ['--extract', '--numeric-owner', '--file', tar, '--directory', root]);
    await execa('mount', ['--types', 'proc', 'proc', join(root, 'proc')]);
    await execa('mount', ['--types', 'tmpfs', 'tmpfs', join(root, 'dev/shm')]);
    for (const [inside, outside] of Object.entries(mounts)) {
      await mkdir(join(root, inside), { recursive: true });
      await execa('mount', ['--bind', outside, join(root, inside)]);
    }
    await appendFile(join(root, 'etc/hosts'), '127.0.0.1 localhost db\n');
    return new Container(root, configOf(image) as ImageConfig, env);
  }

  /** As `docker exec`. @returns what the command has printed, with a character for each byte */
  async run(command: readonly string[], { user, input = '' }: RunOptions = {}): Promise<string> {
    const asUser = user ? ['setpriv', `--reuid=${user}`, `--regid=${user}`, '--clear-groups'] : [];
    const args = this.#entering([...asUser, ...command]);
    return (
      await execa('chroot', args, { input: Buffer.from(input), encoding: 'latin1', stripFinalNewline: false })
    ).stdout;
  }

  /**
   * As `docker start`, and waits until `ask` no longer throws.
   * @param env in addition, for this start only
   */
  async start(ask: () => Promise<unknown>, env: Variables = {}): Promise<Started> {
    const { Entrypoint = [], Cmd = [] } = this.#config;
    // A file, and no socket: Apache opens /dev/stderr by its name.
    await using log = await open(`${this.root}.log`, 'a+');
    // Detached, because Apache passes the signal that stops it to its whole process group.
    const options = { stdio: ['ignore', log.fd, log.fd] as never, detached: true, reject: false };
    const server = execa('chroot', this.#entering([...Entrypoint, ...Cmd], env), options);
    await waitUntil(`the server in ${this.root}`, async () =>
      server.nodeChildProcess.exitCode === null
        ? { done: await ask() }
        : { giveUp: `it has ended:\n${await readFile(`${this.root}.log`, 'utf8')}` },
    );
    return {
      async stop() {
        server.kill();
        await server;
      },
    };
  }

  #entering(command: readonly string[], more: Variables = {}): string[] {
    const { Env, WorkingDir } = this.#config;
    const own = Object.entries({ ...this.#env, ...more }).map(([name, value]) => `${name}=${value}`);
    const env = ['env', '--ignore-environment', `--chdir=${WorkingDir || '/'}`, PATH, ...Env, ...own];
    return [this.root, ...env, ...command];
  }
}
