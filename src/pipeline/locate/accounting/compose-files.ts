// Finds the compose files of a backup by their contents, and tells projects from the parts and variants of a project.
import { posix } from 'node:path';
import { readFiles } from '../../../sources/read-files.ts';
import { parseLiterally } from '../../../support/env-file/plain-dialects.ts';
import { reasonOf } from '../../../support/errors.ts';
import { decodeText } from '../../../support/decode-text.ts';
import { readYaml } from '../../../support/yaml.ts';
import { writtenReferences } from '../backed-up/references.ts';
import { OVERRIDES, USUAL } from '../../../project/compose/project/project-files.ts';
import { readMount } from '../../../project/compose/entries.ts';
import { interpolate } from '../../../project/compose/interpolate.ts';
import { mapTexts } from '../../../project/compose/load-compose-files.ts';
import { type Fields, fieldsOf, listOf } from '../../../project/compose/raw.ts';
import { newestOfEach } from '../search/candidates.ts';
import type { Stored } from '../search/tars.ts';

export interface ComposeFile {
  readonly path: string;
  /** With `*` for a date. */
  readonly pattern: string;
  readonly bytes: number;
  readonly changedAt: number;
  /** Never print these. */
  readonly text: string;
  readonly content: Fields;
  /** Why it can't be read. */
  readonly cause?: string;
  /** The paths in the backup that Docker reads with it, as patterns if a variable is in them. */
  readonly references: readonly string[];
  /** The paths of the host that its services write to, as far as the file and its `.env` tell. */
  readonly dataPaths: readonly string[];
  /** Set if the file that Compose finds by itself in its directory has some of the same services. */
  readonly variantOf?: string;
}

/** Samples, and what packages, images and git bring. */
const OF_NO_PROJECT =
  /[._-](?:example|sample|dist|template)\b[^/]*$|\/(?:node_modules|vendor|\.git|\.github|site-packages|overlay2|snapshotter[^/]*|examples?)\/|^\/usr\/(?:share|lib)\//i;
const CALLED_COMPOSE = /(?:compose|stack)[^/]*\.ya?ml$/i;
const LIMITS = { bytesOfOne: 2_000_000, bytes: 64 * 2 ** 20, files: 20_000 };

const isYaml = (path: string): boolean => /\.ya?ml$/i.test(path);
export const isEnvFile = (path: string): boolean =>
  /(?:\.env|\/\.env\.[\w-]+)$/.test(path) && !OF_NO_PROJECT.test(path);

/** Whether `findComposeFiles` has to see the file. */
export const mayDescribeProject = ({ path, type }: Stored['file']): boolean =>
  (type === 'file' || type === 'symlink') && (isYaml(path) || isEnvFile(path)) && !OF_NO_PROJECT.test(path);

/** Of copies in dated directories, only the newest counts. Reads all in one pass over the backup. @returns them sorted by path */
export async function findComposeFiles(listed: readonly Stored[]): Promise<ComposeFile[]> {
  const all = listed.filter(({ file }) => mayDescribeProject(file));
  const directories = new Map(
    newestOfEach(
      [...Map.groupBy(all, ({ file }) => posix.dirname(file.path))].map(([path, [first]]) => ({
        path,
        changedAt: first?.file.changedAt ?? 0,
      })),
    ).map(({ path, pattern }) => [path, pattern]),
  );
  const newest = all.filter(({ file }) => directories.has(posix.dirname(file.path)));
  const contents = await readWithinLimits(newest);
  const found = newest.flatMap(({ file: { path, bytes, changedAt } }) => {
    const read = isYaml(path) ? parse(path, contents) : undefined;
    const pattern = posix.join(directories.get(posix.dirname(path)) ?? '', posix.basename(path));
    if (!read) return [];
    return { ...read, path, pattern, bytes, changedAt, dataPaths: dataPathsOf(read.content, path, contents) };
  });
  const byDirectory = Map.groupBy(found, ({ path }) => posix.dirname(path));
  return found
    .map((one) => withRelatives(one, byDirectory.get(posix.dirname(one.path)) ?? [], contents))
    .sort((a, b) => a.pattern.localeCompare(b.pattern));
}

/** By path: the contents, the absolute target of a symlink, or why there is neither. */
type Contents = ReadonlyMap<string, Buffer | { readonly target: string } | Error>;

async function readWithinLimits(files: readonly Stored[]): Promise<Contents> {
  const rankOf = ({ file }: Stored): number => Number(CALLED_COMPOSE.test(file.path) || isEnvFile(file.path));
  const contents = new Map<string, Buffer | { readonly target: string } | Error>();
  const wanted: Stored[] = [];
  let bytes = 0;
  for (const one of files.toSorted((a, b) => rankOf(b) - rankOf(a) || a.file.bytes - b.file.bytes))
    if (one.file.bytes > LIMITS.bytesOfOne)
      contents.set(
        one.file.path,
        new Error(`larger than ${LIMITS.bytesOfOne / 1e6} MB, the limit for a YAML file`),
      );
    else if ((bytes += one.file.bytes) > LIMITS.bytes || wanted.length === LIMITS.files)
      contents.set(
        one.file.path,
        new Error(
          `not opened: the backup has more than ${LIMITS.files} YAML files, or ${LIMITS.bytes / 2 ** 20} MiB of them`,
        ),
      );
    else wanted.push(one);
  for (const [point, own] of Map.groupBy(wanted, (one) => one.point)) {
    const read = await readFiles(
      point,
      own.map(({ file }) => file),
    );
    for (const {
      file: { path, type },
    } of own) {
      const content = read.get(path) ?? new Error('not read');
      const isLink = type === 'symlink' && !(content instanceof Error);
      contents.set(
        path,
        isLink ? { target: posix.resolve(posix.dirname(path), content.toString()) } : content,
      );
    }
  }
  return contents;
}

type Parsed = Pick<ComposeFile, 'text' | 'content' | 'cause' | 'references'>;

/** Returns undefined for a file that is no compose file, as far as its contents or else its name tell. */
function parse(path: string, contents: Contents): Parsed | undefined {
  const own = contents.get(path);
  const target = own && 'target' in own ? own.target : undefined;
  const bytes = target === undefined ? own : contents.get(target);
  const isCalled = USUAL.includes(posix.basename(path));
  const unreadable = (cause: string): Parsed => ({ text: '', content: {}, cause, references: [] });
  if (!(bytes instanceof Buffer))
    return CALLED_COMPOSE.test(path)
      ? unreadable(bytes instanceof Error ? reasonOf(bytes) : 'is a symlink to a file that the backup lacks')
      : undefined;
  let text = '';
  try {
    text = decodeText(bytes, '');
    // Most YAML files are something else, and parsing takes long.
    const mayBeCompose = /^\s*["'{]*(?:services|include)["']?\s*:|[{,]\s*["']?services["']?\s*:/m.test(text);
    const content = fieldsOf(
      mayBeCompose || isCalled ? readYaml(text, { name: '', hint: '' }).value : undefined,
    );
    if (isCompose(content, path))
      return {
        text,
        content,
        references: [...(target === undefined ? [] : [target]), ...referencesOf(content, path)],
      };
    return isCalled ? unreadable(text.trim() === '' ? 'is empty' : 'has no services') : undefined;
  } catch (error) {
    const looksLikeOne = isCalled || (/^services:/m.test(text) && /^\s+(?:image|build):/m.test(text));
    return looksLikeOne ? unreadable(reasonOf(error).replace(/^[,:] /, '')) : undefined;
  }
}

/** GitLab's CI files have `services` and `include`, too. */
function isCompose({ services, include, ...others }: Fields, path: string): boolean {
  const isService = (one: unknown): boolean =>
    ['image', 'build', 'extends'].some((key) => key in fieldsOf(one));
  const onlyIncludes =
    Array.isArray(include) &&
    Object.keys(others).every((key) => /^(?:name|version|networks|volumes|secrets|configs|x-.*)$/.test(key));
  return (
    !path.endsWith('.gitlab-ci.yml') && (onlyIncludes || Object.values(fieldsOf(services)).some(isService))
  );
}

/** A variable at the start of a path stands for any directory. */
const referencesOf = (content: Fields, path: string): string[] =>
  writtenReferences(content).map((written) => {
    const open = written.replaceAll(/\$\{[^}]*\}|\$\w+/g, '*');
    return open.startsWith('*/') ? `*${open}` : posix.resolve(posix.dirname(path), open);
  });

/** Does without Compose, which may refuse the project. Leaves out a mount with a variable that has no value. */
function dataPathsOf({ services }: Fields, path: string, contents: Contents): string[] {
  const directory = posix.dirname(path);
  const dotenv = contents.get(posix.join(directory, '.env'));
  const env = dotenv instanceof Buffer ? parseLiterally(dotenv.toString()) : {};
  const isKnown = (entry: unknown): boolean =>
    interpolate(JSON.stringify(entry), env).variables.every((name) => Object.hasOwn(env, name));
  return Object.values(fieldsOf(services))
    .flatMap((service) => listOf(fieldsOf(service).volumes).filter(isKnown))
    .flatMap((entry) => {
      const filled = mapTexts(entry, (text) => interpolate(text, env).text);
      // This machine's home says nothing about the one that was backed up.
      const mount = readMount(filled, directory, { HOME: '/nonexistent', ...env });
      return typeof mount !== 'string' && mount.kind === 'bind' && !mount.readOnly ? mount.source : [];
    });
}

/** Adds what Compose merges without being told: the override file, and the files that `.env` names. */
function withRelatives(file: ComposeFile, beside: readonly ComposeFile[], contents: Contents): ComposeFile {
  const directory = posix.dirname(file.path);
  const [main] = USUAL.flatMap((name) => beside.filter(({ path }) => posix.basename(path) === name));
  if (main !== file) {
    const sharesService = Object.keys(fieldsOf(file.content.services)).some(
      (name) => name in fieldsOf(main?.content.services),
    );
    return main && (sharesService || USUAL.includes(posix.basename(file.path)))
      ? { ...file, variantOf: main.path }
      : file;
  }
  const dotenv = contents.get(posix.join(directory, '.env'));
  const [, listed = ''] =
    (dotenv instanceof Buffer && /^(?:export\s+)?COMPOSE_FILE=(.*)/m.exec(dotenv.toString())) || [];
  const merged = [...OVERRIDES, ...(listed.match(/[\w./-]+\.ya?ml/g) ?? [])].map((name) =>
    posix.resolve(directory, name),
  );
  return { ...file, references: [...file.references, ...merged.filter((one) => one !== file.path)] };
}

/** Returns what finds the compose files that one of them includes, extends or merges, at any depth. */
export function partsFinder(all: readonly ComposeFile[]): (file: ComposeFile) => Set<ComposeFile> {
  const byPath = new Map(all.map((one) => [one.path, one]));
  const named = (reference: string): ComposeFile[] => {
    if (!reference.includes('*')) return [byPath.get(reference) ?? []].flat();
    const source = reference
      .split(/\*+/)
      .map((text) => RegExp.escape(text))
      .join('.*');
    return all.filter(({ path }) => new RegExp(`^${source}$`).test(path));
  };
  return (file) => {
    const parts = new Set([file]);
    for (const { references } of parts) for (const part of references.flatMap(named)) parts.add(part);
    parts.delete(file);
    return parts;
  };
}
