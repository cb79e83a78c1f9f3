// The vault keeps artifacts on a host that shares nothing with the swarm. Files are compressed and encrypted before they leave, and
// every byte is compared with its SHA-256 before a restore succeeds.
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { monotonic, utcNow } from '../../support/clock.ts';
import { DrillError, finding } from '../../support/errors.ts';
import type { Scope } from '../../support/scope.ts';
import { sha256 } from '../../support/sha256.ts';
import { step } from '../../support/trace.ts';
import type { Site } from '../swarm/site.ts';
import type { Account, AccountKind } from '../../model/account.ts';
import type { ArtifactFact } from '../../model/artifact.ts';
import type { ArtifactMetadata, Method, ArtifactReader } from '../../model/method.ts';
import { FAILURES } from './failures.ts';
import { sshBackend, type SshAccountKind } from './ssh-backend.ts';
import type { Backend, AccessMode } from './backend.ts';
import { openVaultHost, type VaultHost, type VaultHostOptions, type ContainerParts } from './host/host.ts';
import { type KeyRing, makeKeys } from './keys.ts';
import { openObjectStore, type ObjectStore } from './object-store/object-store.ts';
import { type StoredFile, streamsTo } from './stream/streams.ts';

/** A backup in the vault, as `restore` sees it: it can be restored, and has no reference to the swarm that it was taken from. */
export interface Kept<Target, Result> {
  /** Name of the artifact in the vault. */
  readonly name: string;
  /**
   * Compares the artifact with its SHA-256, and restores it.
   * @throws DrillError `artifact-damaged`, `key-lost`, `wrong-key`, `vault-unreachable`, or an error of the method
   */
  restoreInto(target: Target): Promise<Result>;
}

interface Catalogue {
  readonly method: string;
  readonly metadata: ArtifactMetadata;
  readonly files: Readonly<Record<string, StoredFile>>;
}

const CATALOGUE = 'catalogue.json';

export interface VaultOptions extends VaultHostOptions {
  /** Adds an S3-compatible object store. Default false. */
  readonly objectStore?: boolean;
}

/** The off-site store of a drill. */
export class Vault {
  readonly host: VaultHost;
  readonly keys: KeyRing;
  readonly objectStore: ObjectStore | undefined;
  readonly #onArtifact: (artifact: ArtifactFact) => void;
  /** Accounts of methods that declare that what they store is readable on the disk. */
  readonly unencryptedAccounts = new Set<AccountKind>();
  readonly #accounts = new Map<string, Promise<Account>>();
  readonly #streams: ReturnType<typeof streamsTo>;
  #count = 0;
  /** For each kind of account, the end of the last backup that uses it. */
  readonly #turns = new Map<AccountKind, Promise<void>>();

  private constructor(
    host: VaultHost,
    keys: KeyRing,
    objectStore: ObjectStore | undefined,
    onArtifact: (artifact: ArtifactFact) => void,
  ) {
    this.host = host;
    this.keys = keys;
    this.objectStore = objectStore;
    this.#onArtifact = onArtifact;
    this.#streams = streamsTo(host, keys, (mode) => this.account('stream', mode));
  }

  /** Starts host and gateway, and gives the gateway its keys. Closing `scope` removes both. */
  static async open(
    site: Site,
    scope: Scope,
    onArtifact: (artifact: ArtifactFact) => void,
    options: VaultOptions = {},
  ): Promise<Vault> {
    const [host, keys] = await Promise.all([openVaultHost(site, scope, options), makeKeys()]);
    const store = options.objectStore ? await openObjectStore(site, scope, host, keys) : undefined;
    const vault = new Vault(host, keys, store, onArtifact);
    await vault.#streams.prepare();
    return vault;
  }

  /** Backs `source` up with `method`. @throws DrillError as the method does; `empty-backup` if it stored nothing */
  async keep<Source, Target, Result>(
    method: Method<Source, Target, Result>,
    source: Source,
  ): Promise<Kept<Target, Result>> {
    const name = `${++this.#count}-${method.name.replaceAll(/\W+/g, '-')}`;
    await step(`back up with ${method.name}`, () => this.#backUp(name, method, source), {
      operation: { kind: 'backup', method: method.name },
    });
    return {
      name,
      restoreInto: (target) =>
        step(
          `restore with ${method.name}`,
          async () => {
            const artifact = await this.#open(name);
            if (!method.comparesMeanwhile) await artifact.compared;
            return method.restore(artifact, target);
          },
          { operation: { kind: 'restore', method: method.name } },
        ),
    };
  }

  async #backUp<Source>(name: string, method: Method<Source, never, unknown>, source: Source): Promise<void> {
    const began = monotonic();
    const isEncrypted = !method.loses.includes('encrypted in the vault');
    const files: Record<string, StoredFile> = {};
    const usageBefore = new Map<AccountKind, Promise<number>>();
    const ended = Promise.withResolvers<undefined>();
    using _ = { [Symbol.dispose]: () => ended.resolve(undefined) };
    let waited = 0;
    // One backup after the other: what another one sends to the same account would be sealed half-way, and counted as this one's.
    const takeTurn = async (kind: AccountKind): Promise<number> => {
      const asked = monotonic();
      const before = this.#turns.get(kind);
      this.#turns.set(kind, ended.promise);
      await before;
      waited += monotonic() - asked;
      return this.#backend(kind).diskUsage();
    };
    const metadata = await method.backup(source, {
      put: async (file, content) => {
        files[file] = await this.#streams.store(`${name}/${file}`, content);
      },
      pipeFrom: async (file, command) => {
        files[file] = await this.#streams.pipeFrom(`${name}/${file}`, command);
      },
      account: async (kind, secrets = []) => {
        const account = await this.account(kind, 'append', secrets);
        if (!isEncrypted) this.unencryptedAccounts.add(kind);
        const usage = usageBefore.get(kind) ?? takeTurn(kind);
        usageBefore.set(kind, usage);
        await usage;
        return account;
      },
    });
    const seconds = monotonic() - began - waited;
    const stored = { ...files, ...(await this.#sealAccounts(usageBefore)) };
    if (Object.keys(stored).length === 0)
      throw finding(`${method.name}: the backup stored nothing`, { code: 'empty-backup' });
    const catalogue: Catalogue = { method: method.name, metadata, files };
    await this.#streams.store(`${name}/${CATALOGUE}`, Readable.from([JSON.stringify(catalogue)]));
    for (const [file, { bytes, sha256 }] of Object.entries(stored))
      this.#onArtifact({
        method: method.name,
        name: `${name}/${file}`,
        bytes,
        sha256,
        createdAt: utcNow(),
        encrypted: isEncrypted,
        seconds,
        stopped: metadata.stopped ?? [],
        ...(metadata.warnings?.length && { warnings: metadata.warnings }),
        limits: method.limits,
        loses: method.loses,
      });
  }

  /** Makes what the accounts received immutable. @returns by account what it grew by, and the SHA-256 of all its checksums */
  async #sealAccounts(
    usageBefore: ReadonlyMap<AccountKind, Promise<number>>,
  ): Promise<Record<string, StoredFile>> {
    const grown: Record<string, StoredFile> = {};
    for (const [kind, before] of usageBefore) {
      const backend = this.#backend(kind);
      await backend.seal();
      const bytes = (await backend.diskUsage()) - (await before);
      grown[kind] = { bytes, sha256: sha256(await backend.checksums()) };
    }
    return grown;
  }

  /** Begins to compare every file with its SHA-256. */
  async #open(name: string): Promise<ArtifactReader> {
    const streams = this.#streams;
    await streams.unlock();
    const { metadata, files } = (await json(streams.fetch(`${name}/${CATALOGUE}`))) as Catalogue;
    const compared = step('compare the artifact with its SHA-256', () => this.#compare(name, files));
    // A restore that fails earlier does not wait for it.
    compared.catch(() => undefined);
    return {
      metadata,
      compared,
      open: (file) => streams.fetch(`${name}/${file}`),
      pipeTo: (file, command) => streams.pipeTo(`${name}/${file}`, command),
      account: (kind, secrets = []) => this.account(kind, 'read', secrets),
    };
  }

  async #compare(artifact: string, files: Catalogue['files']): Promise<void> {
    const expected = Object.entries(files).map(([file, stored]) => ({
      name: `${artifact}/${file}`,
      ...stored,
    }));
    if (expected.length === 0) return;
    const found = await this.#streams.measure(expected.map(({ name }) => name));
    for (const [index, { name, bytes, sha256 }] of expected.entries()) {
      const now = found[index];
      if (now?.bytes !== bytes) throw damaged(name, `expected ${bytes} bytes, got ${now?.bytes}`);
      if (now.sha256 !== sha256) throw damaged(name, 'SHA-256 differs');
    }
  }

  /**
   * Returns an account of that kind, opened the first time.
   * @param secrets names of passwords of the key ring that go along as files
   * @throws DrillError `no-object-store`, `key-lost`
   */
  async account(
    kind: AccountKind | SshAccountKind,
    mode: AccessMode,
    secrets: readonly string[] = [],
  ): Promise<Account> {
    const key = [kind, mode, ...secrets].join(' ');
    const known = this.#accounts.get(key);
    if (known) return known;
    const opened = this.#backend(kind)
      .account(mode)
      .then(({ files, ...account }) => {
        const passwords = secrets.map((name) => [`run/vault/${name}`, this.keys.secret(name)] as const);
        return { ...account, files: { ...files, ...Object.fromEntries(passwords) } };
      });
    this.#accounts.set(key, opened);
    // The next caller tries again.
    opened.catch(() => this.#accounts.delete(key));
    return opened;
  }

  /** Whether a backup was to be kept here, also if that failed, or if it was lost since: the disk does not tell. */
  get isUsed(): boolean {
    return this.hasArtifacts || [...this.#accounts.keys()].some((key) => !key.startsWith('stream '));
  }

  /** @internal Whether `keep` was called. A drill's own job only uses an account. */
  get hasArtifacts(): boolean {
    return this.#count > 0;
  }

  /** Returns what the vault consists of: its hosts. */
  async parts(): Promise<readonly ContainerParts[]> {
    return Promise.all([this.host.parts(), ...(this.objectStore ? [this.objectStore.parts()] : [])]);
  }

  #backend(kind: AccountKind | SshAccountKind): Backend {
    if (kind !== 's3') return sshBackend(this.host, kind);
    if (this.objectStore) return this.objectStore;
    throw new DrillError('the vault (the backup server of the drill) has no S3 object store', {
      code: 'no-object-store',
      hint: 'In your TypeScript drill, add `vault: { objectStore: true }` to the options of `drill()`.',
    });
  }
}

const damaged = (name: string, reason: string) =>
  finding(`artifact ${name} is damaged: ${reason}`, FAILURES.damaged);
