// Pulls images for the embedded lab, whose engine has no network: skopeo runs on this machine, with the logins of the Docker CLI. Images
// are cached by digest.
import { mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { DrillError, finding } from '../../support/errors.ts';
import { type CommandOptions, runProgram } from '../../support/program/command.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';
import { credentialsFor } from '../engine/credentials.ts';
import { type ArrivalLimits, watchArrivals } from '../image/arrivals.ts';
import { requireEmulationHere } from '../image/emulation.ts';
import { installPackages } from '../image/base.mjs';
import { cached, keyOf } from '../image/cache.mjs';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { watchSizes } from './arriving-files.ts';
import { fullName, type ImageName, repositoryOf } from './name.ts';
import { pullFailure } from './pull-failure.ts';
import { requireOnline } from './offline.ts';

const PULLED = 'pulled';

const keyOfName = (name: ImageName): string => keyOf(fullName(name), name.platform ?? process.arch);

/** Relative to the cache. With `.tar`, it has the image; without, it is empty, and says that the image is unpacked. */
const entryOf = (name: ImageName, digest: string): string =>
  join(PULLED, `${keyOfName(name)}@${digest.replace('sha256:', '')}`);

/** Returns the path of a tar for `docker load`, and pulls it first if the cache lacks it. */
export const tarOf = (name: ImageName, digest: string, limits?: ArrivalLimits): Promise<string> =>
  cached(`${entryOf(name, digest)}.tar`, (path) => copy(name, digest, path, limits));

export async function discardTar(name: ImageName, digest: string): Promise<void> {
  await cached(entryOf(name, digest), (path) => writeFile(path, ''));
  await rm(join(cacheDirectory(), `${entryOf(name, digest)}.tar`), { force: true });
}

/**
 * Pulls an image unless the cache has what the registry has now.
 * @param isUnpacked says of a digest whether the lab needs no tar of it
 * @returns also `unasked`, if the registry could not say whether it still has that
 * @throws DrillError with skopeo's reason
 */
export async function pullImage(
  name: ImageName,
  limits?: ArrivalLimits,
  isUnpacked: (digest: string) => boolean = () => false,
) {
  const pull = async (digest: string, unasked?: string) => {
    await (isUnpacked(digest) ? discardTar(name, digest) : tarOf(name, digest, limits));
    return { digest, unasked };
  };
  try {
    // Also with a digest in the name: what the registry no longer has, no new machine gets.
    const digest = await readRunnableDigest(name);
    return await pull(name.digest ?? digest);
  } catch (error) {
    const latest =
      pullFailure(error) === 'unreachable' ? (name.digest ?? (await lastPulled(keyOfName(name)))) : undefined;
    if (latest === undefined) throw (await movedTag(name, error)) ?? error;
    return pull(latest, 'its registry does not answer');
  }
}

/** Returns a finding if the registry has the tag, but no longer the requested digest. */
export async function movedTag(name: ImageName, error: unknown): Promise<DrillError | undefined> {
  if (name.digest === undefined || pullFailure(error) !== 'refused') return undefined;
  const now = await readDigest({ ...name, digest: undefined }).catch(() => undefined);
  if (now === undefined || now === name.digest) return undefined;
  return finding(`the tag ${name.tag} has moved to ${now}, and the registry no longer has ${name.digest}`, {
    code: 'no-image',
    cause: error,
  });
}

/** Digest that was used last; undefined if none is cached. */
async function lastPulled(key: string): Promise<string | undefined> {
  const directory = join(cacheDirectory(), PULLED);
  const names = (await readdir(directory).catch(() => [])).filter(
    (name) => name.startsWith(`${key}@`) && !name.endsWith('.unfinished'),
  );
  const used = await Promise.all(
    names.map(async (name) => ({ name, at: (await stat(join(directory, name))).mtimeMs })),
  );
  const [latest] = used.sort((a, b) => b.at - a.at);
  return latest && `sha256:${basename(latest.name, '.tar').slice(key.length + 1)}`;
}

/** Asks the registry for the current digest of the tag, or whether it still has the digest in the name. */
export const readDigest = async (name: ImageName): Promise<string> => (await inspect(name)).digest;

/** The same for an image that is to run on this machine. @throws DrillError `other-processor` */
export async function readRunnableDigest(name: ImageName): Promise<string> {
  const { digest, platform } = await inspect(name);
  await requireEmulationHere(platform);
  return digest;
}

/** @returns also the platform of the image, e.g. `linux/amd64`: of several, that of this machine */
async function inspect(name: ImageName) {
  const answer = await withSkopeo(name, (login) =>
    skopeo([
      '--command-timeout=60s',
      ...forPlatform(name),
      'inspect',
      '--no-tags',
      '--format={{.Digest}} {{.Os}}/{{.Architecture}}',
      `--tls-verify=${hasTls(name)}`,
      ...login,
      `docker://${referenceOf(name)}`,
    ]),
  );
  const [digest = '', platform = ''] = answer.split(' ');
  return { digest, platform };
}

const forPlatform = ({ platform }: ImageName): string[] =>
  platform === undefined ? [] : [`--override-arch=${platform.replace('linux/', '')}`];

const referenceOf = (name: ImageName): string =>
  name.digest === undefined ? fullName(name) : `${repositoryOf(name)}@${name.digest}`;

/** @param limits for a registry that sends nothing more */
async function copy(name: ImageName, digest: string, path: string, limits?: ArrivalLimits): Promise<void> {
  await withSkopeo(name, async (login) => {
    const blobs = await mkdtemp(join(dirname(path), 'arriving-'));
    // Relative, because a colon would end the path.
    const target = `docker-archive:${basename(path)}:${name.local}`;
    const source = `docker://${referenceOf({ ...name, digest })}`;
    const options = [`--src-tls-verify=${hasTls(name)}`, ...login.map((one) => one.replace('--', '--src-'))];
    const args = [`--tmpdir=${blobs}`, ...forPlatform(name), 'copy', '--quiet', ...options, source, target];
    try {
      await watchArrivals(
        `pulling ${name.local}`,
        async ({ signal, report }) => {
          using _looking = watchSizes(path, blobs, report);
          await skopeo(args, { cwd: dirname(path), cancelSignal: signal });
        },
        limits,
      );
    } finally {
      await rm(blobs, { recursive: true, force: true });
    }
  });
}

/** Extracts the reason from skopeo's log line. Some begin with a misleading remark about the name. */
async function skopeo(args: readonly string[], options: CommandOptions = {}): Promise<string> {
  try {
    return await runProgram('skopeo', args, options);
  } catch (cause) {
    options.cancelSignal?.throwIfAborted();
    if (!(cause instanceof DrillError)) throw cause;
    const [, reason] = /level=fatal msg=("(?:[^"\\]|\\.)*"|\S+)/.exec(cause.output ?? '') ?? [];
    if (reason === undefined) throw cause;
    const text = reason.startsWith('"') ? (JSON.parse(reason) as string) : reason;
    throw new DrillError(text.replace(/^Error parsing image name "[^"]*": /, ''), {
      code: 'command-failed',
      command: cause.command,
      output: cause.output,
    });
  }
}

/** Like Docker, accepts registries on this machine without TLS. */
const hasTls = ({ registry }: ImageName): boolean =>
  !/^(localhost|127\.\d+\.\d+\.\d+|\[::1\])(:|$)/.test(registry);

/** Calls `run` with login options. The login is in a private folder. */
async function withSkopeo<T>(name: ImageName, run: (login: readonly string[]) => Promise<T>): Promise<T> {
  requireOnline();
  await installPackages(runProgram, { program: 'skopeo', packages: ['skopeo', 'ca-certificates'] });
  const login = await credentialsFor(fullName(name));
  // skopeo then looks for its own login.
  if (login === undefined) return run([]);
  await using folder = await createPrivateFolder();
  const file = join(folder.path, 'auth.json');
  const { username = '', password = '', identityToken } = login;
  const auth = Buffer.from(`${username}:${password}`).toString('base64');
  const entry = identityToken === undefined ? { auth } : { auth, identitytoken: identityToken };
  await writeFile(file, JSON.stringify({ auths: { [name.registry]: entry } }), { mode: 0o600 });
  return await run([`--authfile=${file}`]);
}
