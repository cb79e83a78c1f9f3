// Reads contexts of the Docker CLI: names for engines, with addresses and TLS certificates.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { usage } from '../../support/errors.ts';
import { sha256 } from '../../support/sha256.ts';

export const DEFAULT_ENGINE = 'unix:///var/run/docker.sock';

interface ContextMeta {
  readonly Name: string;
  readonly Endpoints?: { readonly docker?: { readonly Host?: string; readonly SkipTLSVerify?: boolean } };
}

/** Configuration directory of the Docker CLI. */
export const configDirectory = (): string => process.env['DOCKER_CONFIG'] || join(homedir(), '.docker');

/** Returns the engine that the user named, an address or a context. Like the Docker CLI, prefers DOCKER_HOST to DOCKER_CONTEXT. */
export const namedEngine = (option?: string): string | undefined =>
  option ?? (process.env['DOCKER_HOST'] || otherThanDefault(process.env['DOCKER_CONTEXT']));

/** `--engine embedded` asks for the embedded lab, unless a context has that name. */
export const isEmbedded = (named: string | undefined): boolean =>
  named === 'embedded' && !listContexts().includes(named);

/** No engine is stored for the default context. */
const otherThanDefault = (context: string | undefined): string | undefined =>
  context === 'default' ? undefined : context || undefined;

/** The context chosen with `docker context use`; undefined for the default one. */
export function currentContext(): string | undefined {
  if (process.env['DOCKER_CONTEXT'] === 'default') return undefined;
  return otherThanDefault((readConfig() as { currentContext?: string }).currentContext);
}

/** The configuration of the Docker CLI; empty if there is none. */
export const readConfig = (): object =>
  (readJson(join(configDirectory(), 'config.json')) as object | undefined) ?? {};

/**
 * Returns the address of a context's engine, `tcp://host:port?certificates=DIRECTORY` if it has certificates; undefined for an unknown
 * context.
 * @throws DrillError `usage` if the context skips verification
 */
export function addressOfContext(name: string): string | undefined {
  const { docker } = readMeta(sha256(name))?.Endpoints ?? {};
  if (docker?.Host === undefined) return undefined;
  if (docker.SkipTLSVerify === true)
    throw usage(
      `the docker context "${name}" does not verify the TLS certificate of its engine`,
      'Recreate the context without skip-tls-verify, and with a CA certificate: docker context create NAME --docker host=tcp://…,ca=…,cert=…,key=….',
    );
  const certificates = join(configDirectory(), 'contexts/tls', sha256(name), 'docker');
  if (!existsSync(certificates)) return docker.Host;
  return `${docker.Host}?${new URLSearchParams({ certificates }).toString()}`;
}

export function listContexts(): string[] {
  const ids = existsSync(metaDirectory()) ? readdirSync(metaDirectory()) : [];
  return ids.flatMap((id) => readMeta(id)?.Name ?? []).sort();
}

const metaDirectory = (): string => join(configDirectory(), 'contexts/meta');

/** @param id the SHA-256 of the name of the context */
const readMeta = (id: string) => readJson(join(metaDirectory(), id, 'meta.json')) as ContextMeta | undefined;

/** Returns undefined for a file that is missing or damaged. */
function readJson(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}
