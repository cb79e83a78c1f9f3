// A real time-stamp authority, made of OpenSSL: a root certificate, one for time-stamps below it, and `openssl ts -reply`.
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TimeStampAuthority } from '../../../src/records/evidence/authority.ts';

/** Arguments of `openssl req -newkey`. */
const KEYS = {
  rsa: ['rsa:2048'],
  ecdsa: ['ec', '-pkeyopt', 'ec_paramgen_curve:P-256'],
} as const;

export interface AuthorityOptions {
  /** Of the key that signs the tokens. */
  readonly key?: keyof typeof KEYS;
  /** With which its signatures are made. */
  readonly digest?: 'sha256' | 'sha384' | 'sha512';
  /** Extended key usage of its certificate. */
  readonly usage?: string;
  /** Common name of its root. Authorities with other names have other keys. */
  readonly root?: string;
  /** Adds its root as an older one signed it, and a certificate that no one needs, to its tokens; and states no accuracy. */
  readonly asPublic?: boolean;
}

/** Files with the keys and certificates of an authority. */
const KEY_FILES = ['root.pem', 'stamps.pem', 'stamps.key'] as const;

/** Content of the key files by what they depend on: creating the RSA keys of one authority takes half a second. */
const created = new Map<string, readonly Buffer[]>();

export class OpensslAuthority implements TimeStampAuthority, Disposable {
  readonly url = 'openssl';
  readonly #directory: string;

  constructor({
    key = 'rsa',
    digest = 'sha256',
    usage = 'critical,timeStamping',
    root = 'Root of the tests',
    asPublic = false,
  }: AuthorityOptions = {}) {
    this.#directory = mkdtempSync(join(tmpdir(), 'swarm-drill-authority-'));
    writeFileSync(this.#path('serial'), '01\n');
    writeFileSync(
      this.#path('openssl.cnf'),
      `[req]
distinguished_name = name
[name]
[root]
basicConstraints = critical,CA:true
keyUsage = critical,keyCertSign
[stamps]
basicConstraints = critical,CA:false
keyUsage = critical,digitalSignature
extendedKeyUsage = ${usage}
[tsa]
default_tsa = authority
[authority]
serial = ${this.#path('serial')}
signer_cert = ${this.#path('stamps.pem')}
signer_key = ${this.#path('stamps.key')}
${asPublic ? `certs = ${this.#path('more.pem')}` : 'accuracy = secs:1'}
signer_digest = ${digest}
default_policy = 1.2.3.4.1
digests = sha256, sha384, sha512
ess_cert_id_chain = no
ess_cert_id_alg = sha256
`,
    );
    if (asPublic) {
      this.#createCertificate('root', 'ecdsa', root);
      this.#createCertificate('older', 'ecdsa', 'Older root');
      this.#createCertificate('spare', 'ecdsa', 'Spare');
      const older = ['-CA', this.#path('older.pem'), '-CAkey', this.#path('older.key')];
      this.#createCertificate('cross', this.#path('root.key'), root, older);
      const more = ['cross', 'spare'].map((name) => readFileSync(this.#path(`${name}.pem`)));
      writeFileSync(this.#path('more.pem'), Buffer.concat(more));
      this.#createStamps(key);
      return;
    }
    const id = JSON.stringify([key, usage, root]);
    const files = created.get(id);
    if (files) {
      for (const [index, name] of KEY_FILES.entries()) writeFileSync(this.#path(name), files[index] ?? '');
      return;
    }
    this.#createCertificate('root', 'ecdsa', root);
    this.#createStamps(key);
    created.set(
      id,
      KEY_FILES.map((name) => readFileSync(this.#path(name))),
    );
  }

  /** The root certificate: what an auditor pins. */
  get chain(): string {
    return this.#path('root.pem');
  }

  /** The root that signed the present one: what another auditor pins. */
  get olderChain(): string {
    return this.#path('older.pem');
  }

  /** DER of the certificate that signs the tokens. */
  get certificate(): Buffer {
    return new X509Certificate(readFileSync(this.#path('stamps.pem'))).raw;
  }

  /** Returns the response to a request, both as DER. */
  reply(request: Uint8Array): Buffer {
    writeFileSync(this.#path('query'), request);
    this.#run('ts', '-reply', '-queryfile', this.#path('query'), '-out', this.#path('response'));
    return readFileSync(this.#path('response'));
  }

  /** Returns a token over `data`, with the time of this machine. */
  async stamp(data: Uint8Array): Promise<Buffer> {
    writeFileSync(this.#path('data'), data);
    this.#run('ts', '-query', '-data', this.#path('data'), '-sha256', '-cert', '-out', this.#path('query'));
    this.#run('ts', '-reply', '-queryfile', this.#path('query'), '-token_out', '-out', this.#path('token'));
    return readFileSync(this.#path('token'));
  }

  [Symbol.dispose](): void {
    rmSync(this.#directory, { recursive: true });
  }

  #createStamps(key: keyof typeof KEYS): void {
    const issuer = ['-CA', this.#path('root.pem'), '-CAkey', this.#path('root.key')];
    this.#createCertificate('stamps', key, 'Time of the tests', issuer);
  }

  /**
   * Creates a certificate for two days.
   * @param key the kind of its new key, or the file of a key that exists
   * @param issuer arguments of `openssl req` that name who signs it. Default: itself
   */
  #createCertificate(name: string, key: string, subject: string, issuer: readonly string[] = []): void {
    const kind = Object.entries(KEYS).find(([one]) => one === key)?.[1];
    const keys = kind ? ['-newkey', ...kind, '-keyout', this.#path(`${name}.key`)] : ['-key', key];
    const extensions = name === 'stamps' ? name : 'root';
    const options = ['-nodes', '-days', '2', '-subj', `/CN=${subject}`, '-extensions', extensions];
    this.#run('req', '-x509', ...keys, ...options, '-out', this.#path(`${name}.pem`), ...issuer);
  }

  #run(command: string, ...args: readonly string[]): void {
    const config = command === 'ts' && args[0] === '-query' ? [] : ['-config', this.#path('openssl.cnf')];
    execFileSync('openssl', [command, ...args, ...config], { stdio: 'pipe' });
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}
