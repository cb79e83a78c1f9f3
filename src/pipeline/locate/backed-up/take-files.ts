// Takes the compose files of a project from the backup, with each file that they name. Docker then reads a folder that has nothing else.
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { StoredItem } from '../../../sources/store.ts';
import { usage } from '../../../support/errors.ts';
import { once } from '../../../support/once.ts';
import { decodeText } from '../../../support/decode-text.ts';
import { readYaml, replaceTexts, requirePlainYaml } from '../../../support/yaml.ts';
import type { BackedUpFile } from '../../../project/compose/facts.ts';
import { lookUpInDotenv, readDotenv } from '../../../project/compose/project/dotenv.ts';
import { isUsualName, OVERRIDES, SELECT_FILES } from '../../../project/compose/project/project-files.ts';
import { followLinks } from './find-file.ts';
import { withoutNewerFields } from './newer-fields.ts';
import { type Reference, referencesIn, writtenReferences } from './references.ts';

export interface TakenFiles {
  /** The paths below it are those of the machine that was backed up. Absolute paths in its compose files lead into it, too. */
  readonly root: string;
  /** What Docker merges, in this order. */
  readonly composeFiles: readonly string[];
  readonly files: readonly BackedUpFile[];
  /** As `BackedUp.ignored`. */
  readonly ignored: readonly string[];
}

export interface Wanted {
  /** The first compose file. */
  readonly item: StoredItem;
  /** The folder of the project on its machine. */
  readonly folder: string;
  /** The compose files there, if the drill names exactly these. */
  readonly named: readonly string[] | undefined;
  /** The drill's variables. */
  readonly env: Readonly<Record<string, string>>;
  /** Whether Compose adds those of `.env`. */
  readonly isProject: boolean;
}

const LIMITS = { files: 200, bytes: 4 * 2 ** 20 };

/** @param into an empty folder @throws DrillError `not-in-store`, a finding; `usage` for a file that Docker must not read */
export async function takeFiles(
  { item, folder, named, env, isProject }: Wanted,
  into: string,
): Promise<TakenFiles> {
  const root = join(into, 'read');
  const taken = new Map<string, { readonly content: Buffer; readonly file: BackedUpFile }>();
  const takeAll = async (
    wanted: readonly Pick<Reference, 'path' | 'kind' | 'isOptional'>[],
  ): Promise<void> => {
    const fresh = [...new Map(wanted.map((one) => [one.path, one])).values()].filter(
      ({ path }) => !taken.has(path),
    );
    if (taken.size + fresh.length > LIMITS.files)
      throw usage(
        `${item.path} in the backup refers to too many files (the limit is ${LIMITS.files})`,
        `Copy the compose file and the files that it refers to onto this machine. Then set \`${isProject ? 'compose' : 'stack'}\` in the drill file to that copy. A local compose file has no such limit.`,
      );
    const found = await item.lookNear(fresh.map(({ path }) => posix.relative(folder, path)));
    const take = async ({ path, kind, isOptional }: (typeof fresh)[number], index: number): Promise<void> => {
      const near = found[index];
      if (!near && isOptional) return;
      const followed = await followLinks(item, folder, path, near);
      const { uid, gid, mode, bytes } = followed.file;
      if (bytes > LIMITS.bytes)
        throw usage(
          `${path} in the backup is larger than ${LIMITS.bytes / 2 ** 20} MiB, which is swarm-drill's limit for a backed-up ${kind === 'value' ? 'secret or config' : 'compose file or env file'}`,
          kind === 'value'
            ? "In production's compose file, mount this file under `volumes` instead of `secrets` or `configs`. Then make a new backup."
            : 'In production, make this file smaller. Then make a new backup.',
        );
      const content = await buffer(await followed.open());
      const here = join(into, 'files', path);
      await Promise.all([write(here, content), write(join(root, path), content)]);
      taken.set(path, {
        content,
        file: { path, target: followed.target, here, uid, gid, mode, isMounted: kind === 'value' },
      });
    };
    await Promise.all(fresh.map(take));
  };
  const textAt = (path: string): string => decodeText(taken.get(path)?.content ?? Buffer.alloc(0), path);
  const envIn = (path: string) =>
    ({ path: posix.join(path, '.env'), kind: 'variables', isOptional: true }) as const;

  const first = posix.join(folder, posix.basename(item.path));
  const isFound = named === undefined && isUsualName(posix.basename(first));
  const overrides = isFound ? OVERRIDES.map((name) => posix.join(folder, name)) : [];
  await takeAll([
    envIn(folder),
    ...(named ?? [first]).map((path) => ({ path, kind: 'compose' }) as const),
    ...overrides.map((path) => ({ path, kind: 'compose', isOptional: true }) as const),
  ]);
  const listed = named === undefined ? await filesInVariables(root, folder) : [];
  const composeFiles =
    named ??
    (listed.includes(first) ? listed : [first, ...overrides.filter((one) => taken.has(one)).slice(0, 1)]);
  const dotenv = once(async () =>
    isProject ? readDotenv(join(root, folder, '.env'), folder, env).catch(() => ({})) : {},
  );
  const ignored = new Set<string>();
  const queue = new Map(composeFiles.map((path) => [`${path}\0${folder}`, { path, base: folder }]));
  for (const { path, base } of queue.values()) {
    await takeAll([{ path, kind: 'compose' }]);
    const text = textAt(path);
    const source = {
      name: `${path} in the backup`,
      hint: 'Correct the file in production, and make a new backup.',
    };
    const { value } = readYaml(text, source);
    requirePlainYaml(text, source);
    const hasVariables = writtenReferences(value).some((written) => /\$|^~/.test(written));
    const references = referencesIn(
      value,
      path,
      base,
      hasVariables ? { ...(await dotenv()), PWD: folder, ...env } : {},
    );
    await takeAll(references.map((one) => (one.kind === 'folder' ? envIn(one.path) : one)));
    for (const one of references) {
      if (one.kind === 'folder') await mkdir(join(root, one.path), { recursive: true });
      if (one.base !== undefined) queue.set(`${one.path}\0${one.base}`, { path: one.path, base: one.base });
    }
    const absolute = references.filter(({ written }) => /^[/~]|\$/.test(written));
    const readable = isProject ? await withoutNewerFields(text) : { text, ignored: [] };
    for (const field of readable.ignored) ignored.add(field);
    await write(
      join(root, path),
      replaceTexts(readable.text, new Map(absolute.map((one) => [one.written, root + one.path]))),
    );
  }
  for (const path of taken.keys())
    if (posix.basename(path) === '.env' && textAt(path).includes('COMPOSE_ENV_FILES'))
      throw usage(
        `${path} in the backup has COMPOSE_ENV_FILES, which is not supported in a backed-up .env`,
        'In the drill file, list the files from COMPOSE_ENV_FILES under `env`, e.g. `env: [backup:/srv/shop/prod.env]`. Then, in production, remove COMPOSE_ENV_FILES from the .env file, and make a new backup.',
      );
  return { root, composeFiles, files: [...taken.values()].map(({ file }) => file), ignored: [...ignored] };
}

async function filesInVariables(root: string, folder: string): Promise<string[]> {
  const { COMPOSE_FILE, COMPOSE_PATH_SEPARATOR = ':' } = await lookUpInDotenv(
    join(root, folder, '.env'),
    folder,
    SELECT_FILES,
  );
  return COMPOSE_FILE?.split(COMPOSE_PATH_SEPARATOR).map((name) => posix.resolve(folder, name)) ?? [];
}

async function write(file: string, content: string | Buffer): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, content);
}
