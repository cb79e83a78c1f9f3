// What the registry of an ordinary user's engine has, and how it behaves: with limits, stalls, and images that need a login.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { debianImage } from '../../../src/lab/image/debian.ts';
import { builtFact } from '../../../src/lab/image/images.ts';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import { sha256 } from '../../../src/support/sha256.ts';
import { configOf } from '../image-archive.ts';
import { WITH_SOURCES } from '../program.ts';

export interface Contents {
  /** By repository and tag, or digest, e.g. `library/postgres:17`. */
  readonly manifests: Readonly<Record<string, { type: string; digest: string; text: string }>>;
  /** Paths of files, by digest. */
  readonly blobs: Readonly<Record<string, string>>;
}

export interface Behaviour {
  /** `user:password` that it accepts. */
  readonly login?: string;
  /** Repositories that only this user may pull. */
  readonly private?: readonly string[];
  /** How many manifests everybody else may pull. */
  readonly limit?: number;
  /** Bytes after which it sends no more of a blob. */
  readonly stallsAfter?: number;
}

export interface Served {
  readonly path: string;
  /** Empty without a login. */
  readonly user: string;
}

const TYPE = 'application/vnd.oci.image';

export class Registry {
  /** Requests for manifests and blobs. */
  readonly served: Served[] = [];
  readonly #directory: string;
  readonly #manifests: Record<string, { type: string; digest: string; text: string }> = {};
  readonly #blobs: Record<string, string> = {};
  #behaviour: Behaviour = {};
  #server: ChildProcess | undefined;

  /** @param directory for what it has, and with its certificate */
  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Adds an image with the file system of a recipe, e.g. as `library/postgres:17`. @param settings beyond those of the recipe */
  async add(name: string, base: ImageRecipe, settings: object = {}): Promise<void> {
    const { digest } = await builtFact(base);
    const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
    await this.#add(name, { path: await debianImage(base), digest }, architecture, {
      ...configOf({ names: [name], base }),
      ...settings,
    });
  }

  /** Adds an image whose only program is for a processor that nobody has here. */
  async addForeign(name: string): Promise<void> {
    const program = Buffer.alloc(64);
    // A header of ELF: 64 bits, little-endian, executable, for IBM's S/390. See elf(5).
    program.set([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1]);
    program.set([2, 0, 22, 0, 1], 16);
    const tar = pack();
    tar.entry({ name: 'bin/true', mode: 0o755 }, program);
    tar.finalize();
    const path = join(this.#directory, 'foreign.tar');
    const layer = await buffer(tar);
    await writeFile(path, layer);
    await this.#add(name, { path, digest: `sha256:${sha256(layer)}` }, 's390x', {});
  }

  async #add(
    name: string,
    layer: { readonly path: string; readonly digest: string },
    architecture: string,
    settings: object,
  ): Promise<void> {
    const { path, digest } = layer;
    this.#blobs[digest] = path;
    const config = await this.#write({
      architecture,
      os: 'linux',
      config: settings,
      rootfs: { type: 'layers', diff_ids: [digest] },
    });
    const { size } = await stat(path);
    const type = `${TYPE}.manifest.v1+json`;
    const text = JSON.stringify({
      schemaVersion: 2,
      mediaType: type,
      config: { mediaType: `${TYPE}.config.v1+json`, ...config },
      layers: [{ mediaType: `${TYPE}.layer.v1.tar`, digest, size }],
    });
    const manifest = { type, text, digest: `sha256:${sha256(text)}` };
    const [repository = ''] = name.split(':');
    this.#manifests[name] = manifest;
    this.#manifests[`${repository}:${manifest.digest}`] = manifest;
    await this.#send();
  }

  async behave(behaviour: Behaviour): Promise<void> {
    this.#behaviour = behaviour;
    await this.#send();
  }

  /** Starts it in the network namespace of a process. */
  async start(pid: number): Promise<void> {
    this.#server?.kill();
    const files = ['cert.pem', 'key.pem'].map((name) => join(this.#directory, name));
    const program = join(import.meta.dirname, 'registry-server.ts');
    this.#server = spawn(
      'nsenter',
      [`--net=/proc/${pid}/ns/net`, process.execPath, ...WITH_SOURCES, program, ...files],
      {
        stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      },
    );
    this.#server.on('message', (message) => {
      if (typeof message === 'object') this.served.push(message as Served);
    });
    await once(this.#server, 'message');
    await this.#send();
  }

  stop(): void {
    this.#server?.kill();
  }

  async #send(): Promise<void> {
    if (!this.#server) return;
    const contents: Contents = { manifests: this.#manifests, blobs: this.#blobs };
    const server = this.#server;
    const received = new Promise<void>((done) => {
      const listen = (message: unknown): void => {
        if (message !== 'ready') return;
        server.off('message', listen);
        done();
      };
      server.on('message', listen);
    });
    server.send({ contents, behaviour: this.#behaviour });
    await received;
  }

  async #write(value: object): Promise<{ digest: string; size: number }> {
    const text = JSON.stringify(value);
    const digest = `sha256:${sha256(text)}`;
    const path = join(this.#directory, sha256(text));
    await writeFile(path, text);
    this.#blobs[digest] = path;
    return { digest, size: Buffer.byteLength(text) };
  }
}
