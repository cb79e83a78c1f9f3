// A machine as most users have one: a Docker engine of Debian's packages, a user without root in the group `docker`, and a registry. The
// engine has namespaces of its own. What it asks Docker Hub goes to the registry of the test; packages come from the network.
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, chown, mkdir, mkdtemp, open, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { execa } from 'execa';
import { cgroupOf, removeLab } from '../../../src/lab/embedded-homes.ts';
import { connect, unreachableReason } from '../../../src/lab/engine/connect.ts';
import type { Engine } from '../../../src/lab/engine/engine.ts';
import { debianImage } from '../../../src/lab/image/debian.ts';
import { nodeRecipe } from '../../../src/lab/image/engine-versions.ts';
import { cacheDirectory } from '../../../src/support/cache-directory.mjs';
import { seconds } from '../../../src/support/clock.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { commandLine } from '../../../src/support/program/shell.ts';
import { childrenOf } from '../processes.ts';
import { MAIN, type ProgramResult, ROOT } from '../program.ts';
import { Registry } from './registry.ts';

const CAPSULE = join(ROOT, 'src/lab/capsule.sh');
export const USER = 4242;
/** Names that the engine finds in its own network. */
const HOSTS = ['registry-1.docker.io', 'auth.docker.io', 'registry.example'];
/** What slirp4netns answers names at. */
const DNS = '10.0.2.3';
/** Where a user has a clone: its own place may be closed to everyone else. */
const CLONE = '/mnt';

/** Gives a process the socket of the engine where Docker has it, and the clone. Other processes of the machine see neither. */
const AS_ON_THEIR_MACHINE = `mount --bind "$1" /run && mount --bind "$2" ${CLONE} && shift 2 && cd "$HOME" && exec "$@"`;

interface UserOptions {
  /** Default: `docker`. */
  readonly groups?: 'none';
  /** The search path. Default: that of Debian. */
  readonly programs?: string;
  /** Default: the user. */
  readonly isRoot?: boolean;
  readonly env?: Readonly<Record<string, string>>;
  /** Runs it at a terminal, with this as the keyboard's input. */
  readonly typed?: string;
}

interface ShellOptions {
  /** Default: the user, in the group `docker`. */
  readonly user?: number;
  readonly input?: Readable;
}

export class DockerHost implements AsyncDisposable {
  readonly registry: Registry;
  /** The user's directory. */
  readonly home: string;
  /** Variables of the user's shell. */
  readonly env: Record<string, string> = {};
  readonly #place: string;
  readonly #processes: ChildProcess[] = [];
  /** Id of the first process in the engine's namespaces. */
  #firstProcess = 0;

  private constructor(place: string) {
    this.#place = place;
    this.home = join(place, 'home');
    this.registry = new Registry(join(place, 'registry'));
  }

  /** @param store where the engine keeps images: Docker 29 has them in containerd */
  static async start(store: 'docker' | 'containerd' = 'docker'): Promise<DockerHost> {
    const place = await mkdtemp(join(tmpdir(), 'swarm-drill-docker-'));
    const host = new DockerHost(place);
    try {
      for (const name of ['home', 'registry', 'socket', 'data', 'rootfs', 'settings/etc/docker'])
        await mkdir(join(place, name), { recursive: true });
      execFileSync('chmod', ['755', place]);
      await chown(host.home, USER, USER);
      await mkdir(host.#compileCache);
      await chown(host.#compileCache, USER, USER);
      const tar = await debianImage(nodeRecipe);
      await execa('tar', [
        '--extract',
        '--numeric-owner',
        '--file',
        tar,
        '--directory',
        join(place, 'rootfs'),
      ]);
      await host.#writeSettings(store === 'containerd');
      await host.#boot();
      return host;
    } catch (error) {
      await host[Symbol.asyncDispose]();
      throw error;
    }
  }

  get address(): string {
    return `unix://${join(this.#place, 'socket/docker.sock')}`;
  }

  get engine(): Engine {
    return connect(this.address);
  }

  /** Lists what the engine has. */
  async contents(): Promise<Record<string, string[]>> {
    const { containers, volumes, networks, images } = this.engine;
    const all = {
      containers: (await containers.list({ all: true })).map(({ Id, Image }) => `${Id} ${Image}`),
      volumes: (await volumes.list()).map(({ Name }) => Name),
      networks: (await networks.list()).map(({ Name }) => Name),
      images: (await images.list()).map(({ Id, RepoTags }) => `${Id} ${String(RepoTags)}`),
    };
    return Object.fromEntries(Object.entries(all).map(([kind, names]) => [kind, names.sort()]));
  }

  /** Runs swarm-drill in the engine's network, where skopeo finds the registry. Its cache shares only the images that Debian's packages make. */
  async swarmDrillAsRoot(args: readonly string[]): Promise<ProgramResult> {
    const [settings, cache] = [join(this.#place, 'settings/etc'), join(this.#place, 'cache')];
    if (await mkdir(cache, { recursive: true }))
      await symlink(join(cacheDirectory(), 'images'), join(cache, 'images'));
    const [first] = await childrenOf(this.#processes[0]?.pid ?? 0);
    const withHosts = [
      'unshare',
      '--mount',
      'sh',
      '-c',
      'mount --bind "$0" /etc/hosts && exec "$@"',
      join(settings, 'hosts'),
    ];
    const env = {
      HOME: cache,
      PATH: '/usr/sbin:/usr/bin:/sbin:/bin',
      NO_COLOR: '1',
      SWARM_DRILL_CACHE: cache,
      NODE_COMPILE_CACHE: this.#compileCache,
      SSL_CERT_FILE: join(this.#place, 'registry/cert.pem'),
    };
    const { exitCode, stdout, stderr } = await execa(
      'nsenter',
      [`--net=/proc/${first?.pid}/ns/net`, ...withHosts, process.execPath, MAIN, ...args],
      { cwd: ROOT, env, extendEnv: false, reject: false },
    );
    return { exitCode, stdout, stderr };
  }

  /** Runs the clone's swarm-drill as the user. */
  async swarmDrill(args: readonly string[], options: UserOptions = {}): Promise<ProgramResult> {
    const { exitCode, stdout, stderr } = await this.start(args, options);
    return { exitCode, stdout, stderr };
  }

  /** The same without waiting for its end. */
  start(
    args: readonly string[],
    { groups, programs = '/usr/bin:/bin', isRoot, env, typed }: UserOptions = {},
  ) {
    const socket = join(this.#place, 'socket');
    const membership = groups === 'none' ? '--clear-groups' : `--groups=${this.#group}`;
    const account = isRoot ? [] : [`--reuid=${USER}`, `--regid=${USER}`, membership];
    const program = ['env', `PATH=${programs}`, process.execPath, join(CLONE, 'src/cli/main.ts'), ...args];
    const command = typed === undefined ? program : ['script', '-qec', commandLine(program), '/dev/null'];
    return execa(
      'unshare',
      [
        '--mount',
        'sh',
        '-c',
        AS_ON_THEIR_MACHINE,
        'sh',
        socket,
        ROOT,
        'setpriv',
        ...account,
        '--pdeathsig=KILL',
        ...command,
      ],
      {
        env: {
          HOME: this.home,
          PATH: '/usr/bin:/bin',
          NO_COLOR: '1',
          NODE_COMPILE_CACHE: this.#compileCache,
          ...this.env,
          ...env,
        },
        extendEnv: false,
        reject: false,
        ...(typed !== undefined && { input: typed }),
      },
    );
  }

  /** Starts a shell on the engine's own machine, which has the sources of bind mounts, Docker's client, and no Node.js. */
  shell(script: string, { user = USER, input }: ShellOptions = {}) {
    const spaces = ['mnt', 'pid', 'net', 'uts'].map(
      (kind) => `--${kind === 'mnt' ? 'mount' : kind}=/proc/${this.#firstProcess}/ns/${kind}`,
    );
    const account = ['setpriv', `--reuid=${user}`, `--regid=${user}`, `--groups=${this.#group}`];
    return execa('nsenter', [...spaces, ...account, 'sh', '-ec', script], {
      env: { HOME: `/home/${user}`, PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
      extendEnv: false,
      reject: false,
      ...(input ? { input } : { stdin: 'ignore' }),
    });
  }

  /** As `shell`. @returns its standard output @throws if it fails */
  async succeed(script: string, options: ShellOptions = {}): Promise<string> {
    const { exitCode, stdout, stderr } = await this.shell(script, options);
    if (exitCode !== 0) throw new Error(`exit code ${exitCode} of: ${script}\n${stdout}\n${stderr}`);
    return stdout;
  }

  /** Waits until the program has printed this line. */
  async printed(program: { readonly stdout: Readable }, line: string): Promise<void> {
    let text = '';
    await new Promise<void>((done, fail) => {
      program.stdout.on('data', (chunk) => {
        text += String(chunk);
        if (text.includes(`${line}\n`)) done();
      });
      program.stdout.once('end', () =>
        fail(new Error(`the program ended before it printed "${line}":\n${text}`)),
      );
    });
  }

  /** Writes files of the user below the project, where drills have to be. @returns their directory, as the user sees it */
  async writeFiles(
    files: Readonly<Record<string, string | Buffer>>,
  ): Promise<AsyncDisposable & { readonly path: string }> {
    await mkdir(join(ROOT, 'reports'), { recursive: true });
    const place = await mkdtemp(join(ROOT, 'reports/user-'));
    for (const [name, text] of Object.entries(files)) {
      await mkdir(dirname(join(place, name)), { recursive: true });
      await writeFile(join(place, name), text);
    }
    await execa('chown', ['--recursive', `${USER}:${USER}`, place]);
    return {
      path: place.replace(ROOT, CLONE),
      [Symbol.asyncDispose]: () => rm(place, { recursive: true, force: true }),
    };
  }

  /** Returns a search path with the programs that Alpine has, and no other. */
  async busyBox(): Promise<string> {
    const path = join(this.home, 'busybox');
    await mkdir(path, { recursive: true });
    await execa('busybox', ['--install', '-s', path]);
    return path;
  }

  /** Writes what `docker login` writes. @param login `user:password` */
  async logIn(registry: string, login: string): Promise<void> {
    const auth = Buffer.from(login).toString('base64');
    await mkdir(join(this.home, '.docker'), { recursive: true });
    await writeFile(
      join(this.home, '.docker/config.json'),
      JSON.stringify({ auths: { [registry]: { auth } } }),
    );
  }

  /** Restarts the engine as `systemctl restart docker` does: it stops its containers, and keeps them. */
  async restart(): Promise<void> {
    const [outer] = this.#processes;
    const [first] = await childrenOf(outer?.pid ?? 0);
    if (first) process.kill(first.pid, 'SIGTERM');
    if (outer) await once(outer, 'close');
    await this.#stop();
    await rm(join(this.#place, 'work'), { recursive: true, force: true });
    await this.#boot();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stop();
    await removeLab(this.#place);
  }

  /** Without it, each call strips the types of all sources again. Node.js gives each user a subdirectory. */
  get #compileCache(): string {
    return join(this.#place, 'compiled');
  }

  /** Id of the group that may use the socket. */
  get #group(): string {
    return execFileSync('stat', ['--format=%g', join(this.#place, 'socket/docker.sock')], {
      encoding: 'utf8',
    }).trim();
  }

  async #writeSettings(hasContainerd: boolean): Promise<void> {
    const settings = join(this.#place, 'settings/etc');
    const registry = join(this.#place, 'registry');
    const names = HOSTS.map((name) => `DNS:${name}`).join(',');
    const certificate = ['-keyout', 'key.pem', '-out', 'cert.pem', '-subj', '/CN=registry', '-days', '2'];
    const options = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-addext'];
    await execa('openssl', ['req', '-x509', ...options, `subjectAltName=${names}`, ...certificate], {
      cwd: registry,
    });
    await mkdir(join(settings, 'ssl/certs'), { recursive: true });
    const trusted = 'ssl/certs/ca-certificates.crt';
    await writeFile(join(settings, trusted), await readFile(join(this.#place, 'rootfs/etc', trusted)));
    await appendFile(join(settings, trusted), await readFile(join(registry, 'cert.pem')));
    await writeFile(join(settings, 'hosts'), `127.0.0.1 localhost ${HOSTS.join(' ')}\n`);
    await writeFile(
      join(settings, 'docker/daemon.json'),
      JSON.stringify({ dns: [DNS], features: { 'containerd-snapshotter': hasContainerd } }),
    );
  }

  async #boot(): Promise<void> {
    const place = this.#place;
    const in_ = (name: string): string => join(place, name);
    await using log = await open(in_('engine.log'), 'a');
    const run = (...command: readonly string[]): ChildProcess => {
      const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], {
        stdio: ['ignore', log.fd, log.fd],
        detached: true,
      });
      this.#processes.push(child);
      return child;
    };
    const spaces = ['--mount', '--pid', '--net', '--ipc', '--uts', '--fork', '--kill-child=KILL'];
    const layers = `${in_('settings')}:${in_('rootfs')}`;
    // The engine of a user shares no layers with the cache.
    await mkdir(in_('no-layers'), { recursive: true });
    const outer = run(
      'unshare',
      ...spaces,
      'sh',
      CAPSULE,
      layers,
      in_('data'),
      in_('socket'),
      cgroupOf(place),
      in_('no-layers'),
    );
    await waitUntil(
      'the engine',
      async () => {
        if (outer.exitCode !== null) return { giveUp: await readFile(in_('engine.log'), 'utf8') };
        const reason = await unreachableReason(this.engine);
        return reason === undefined ? { done: true } : { notYet: reason };
      },
      { limit: seconds(60) },
    );
    const [first] = await childrenOf(outer.pid ?? 0);
    const pid = first?.pid ?? 0;
    this.#firstProcess = pid;
    const network = ['--configure', '--mtu=65520', '--disable-host-loopback', '--netns-type=path'];
    run('slirp4netns', ...network, `/proc/${pid}/ns/net`, 'tap0');
    await this.registry.start(pid);
  }

  async #stop(): Promise<void> {
    this.registry.stop();
    for (const child of this.#processes.splice(0)) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      const closed = once(child, 'close');
      child.kill('SIGKILL');
      await closed;
    }
  }
}
