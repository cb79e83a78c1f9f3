// Chooses the fastest way to read each mount: directly on the host, in a helper container, or through the archive API.
import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { EngineInfo } from '../../../lab/engine/api.ts';
import type { Engine } from '../../../lab/engine/engine.ts';
import { removeTool } from '../../../lab/tool-container.ts';
import { orAborted } from '../../../support/abort.ts';
import type { LiveContainer } from '../live.ts';
import type { LiveMount } from '../mounts.ts';
import { archiveReader } from './archive-reader.ts';
import { createHelper, MOUNT_POINT, startHelper } from './helper.ts';
import type { MountReader } from './reader.ts';
import { shellReader } from './shell-reader.ts';
import { containerShell, localShell } from './shell.ts';

export class MountAccess implements AsyncDisposable {
  readonly #engine: Engine;
  readonly #signal: AbortSignal;
  readonly #isRootOnHost: boolean;
  /** Production's images, except those that turned out to lack the programs. */
  readonly #images: Set<string>;
  readonly #helpers: string[] = [];
  #removal: Promise<unknown> = Promise.resolve();

  constructor(engine: Engine, info: EngineInfo, containers: readonly LiveContainer[], signal: AbortSignal) {
    this.#engine = engine;
    this.#signal = signal;
    this.#images = new Set(containers.map(({ inspection }) => inspection.Image));
    // The address does not tell: a local socket may lead to a virtual machine, or out of a container.
    this.#isRootOnHost =
      process.getuid?.() === 0 &&
      info.Name === hostname() &&
      containers.some(({ inspection }) => existsSync(join(info.DockerRootDir, 'containers', inspection.Id)));
  }

  /** The reader is valid until `release`. */
  open(mount: LiveMount): Promise<MountReader> {
    return orAborted(this.#signal, async () => {
      this.#signal.throwIfAborted();
      return (await this.#isPlainPath(mount)) && this.#isRootOnHost
        ? shellReader(mount.source, localShell(this.#signal), mount.hostPath)
        : this.#openInHelper(mount);
    });
  }

  /** Removes the mount's helpers while the next mount is read. */
  async release(): Promise<void> {
    await this.#removal;
    this.#removal = Promise.all(this.#helpers.splice(0).map((id) => removeTool(this.#engine, id)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#removal;
  }

  /**
   * Other volumes are only mounted while a container uses them, and only the engine resolves a subpath safely.
   * @throws if the volume is gone, which a helper would create again
   */
  async #isPlainPath({ volume }: LiveMount): Promise<boolean> {
    if (!volume) return true;
    const { Driver, Options } = await this.#engine.volumes.inspect(volume.name);
    return Driver === 'local' && Object.keys(Options ?? {}).length === 0 && volume.subpath === undefined;
  }

  async #openInHelper(mount: LiveMount): Promise<MountReader> {
    // First the images that have access to this data anyway.
    const own = mount.uses.map(({ container }) => container.inspection.Image);
    for (const image of [...own, ...this.#images]) {
      if (!this.#images.has(image)) continue;
      const id = await this.#create(image, mount);
      if (await startHelper(this.#engine, id))
        return shellReader(mount.source, containerShell(this.#engine, id, this.#signal), MOUNT_POINT);
      this.#images.delete(image);
    }
    return archiveReader(mount.source, this.#engine, await this.#create(own[0] ?? '', mount), this.#signal);
  }

  async #create(image: string, mount: LiveMount): Promise<string> {
    this.#signal.throwIfAborted();
    const id = await createHelper(this.#engine, image, mount);
    this.#helpers.push(id);
    return id;
  }
}
