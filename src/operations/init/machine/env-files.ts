// Finds the env files that production passes to Docker with a project, beside the `.env` that Compose reads by itself.
import { posix } from 'node:path';
import { readFiles } from '../../../sources/read-files.ts';
import { ENV_FILE_LIMIT, parseEnvFile, type Variables } from '../../../support/env-file/env-file.ts';
import { decodeText } from '../../../support/decode-text.ts';
import type { FoundProject, Machine } from './find-projects.ts';
import { envFilesOfPlatform } from './platforms.ts';

/** A repository of stacks often has one `.env` at its top. */
const LEVELS_UP = 3;

export interface FoundEnv {
  /** Paths in the backup, the weakest first. */
  readonly paths: readonly string[];
  /** What they and `.env` set, unexpanded. */
  readonly values: Variables;
}

/** Without a platform, a file counts if it is the nearest and only one that sets a variable which the project lacks. */
export async function findEnvFiles(found: FoundProject, isProject: boolean): Promise<FoundEnv> {
  const { path, texts, machine } = found;
  const directory = posix.dirname(path);
  const dotenv = posix.join(directory, '.env');
  const has = (one: string): boolean =>
    (machine.files.get(one)?.file.bytes ?? 0) > 0 || machine.files.get(one)?.file.type === 'symlink';
  const read = (one: string): Promise<Variables> => readLiterally(machine, one);
  const paths = envFilesOfPlatform(directory, has);
  if (!isProject && paths.length === 0 && has(dotenv)) paths.push(dotenv);
  const values = Object.assign({}, ...(await Promise.all([dotenv, ...paths].map(read)))) as Record<
    string,
    string
  >;
  const used = [...texts.join('\n').matchAll(/(?<!\$)\$\{?([A-Za-z_]\w*)(:?-)?/g)];
  for (let level = 0, at = directory; level <= LEVELS_UP; level++, at = posix.dirname(at)) {
    // A variable with a default is no reason to look in another directory.
    const lacking = used.flatMap(([, name = '', hasDefault]) =>
      name in values || (hasDefault && (level > 0 || has(dotenv))) ? [] : name,
    );
    const candidates = (machine.envFiles.get(at) ?? []).filter(
      (one) => one !== dotenv && !paths.includes(one),
    );
    const contents = await Promise.all(candidates.map(async (one) => ({ one, own: await read(one) })));
    const fitting = contents.filter(({ own }) => lacking.some((name) => name in own));
    const [only, another] =
      fitting.length > 1 ? fitting.filter(({ one }) => isCalledLike(one, path)) : fitting;
    if (!only || another) continue;
    paths.unshift(only.one);
    Object.assign(values, { ...only.own, ...values });
  }
  // The drill's `env` wins over the `.env` that Compose reads, unless that comes last.
  const keepsOwn =
    isProject &&
    paths.length > 0 &&
    has(dotenv) &&
    !paths.some((one) => one === dotenv || one.endsWith('/stack.env'));
  return { paths: keepsOwn ? [...paths, dotenv] : paths, values };
}

/** `shop.env` beside `shop.yml`, or else `.env`. */
const isCalledLike = (envFile: string, composeFile: string): boolean =>
  ['.env', `${posix.parse(composeFile).name}.env`].includes(posix.basename(envFile));

/** What can't be read here is named when the project is read. */
async function readLiterally({ files }: Machine, path: string): Promise<Variables> {
  const read = async (one: string): Promise<Buffer | undefined> => {
    const { point, file } = files.get(one) ?? {};
    const content =
      point && file && file.bytes <= ENV_FILE_LIMIT.bytes
        ? (await readFiles(point, [file])).get(one)
        : undefined;
    return content instanceof Buffer ? content : undefined;
  };
  const own = await read(path);
  const content =
    own && files.get(path)?.file.type === 'symlink'
      ? await read(posix.resolve(posix.dirname(path), own.toString()))
      : own;
  if (!content) return {};
  try {
    return parseEnvFile(decodeText(content, path), path, { dialect: 'literal' });
  } catch {
    return {};
  }
}
