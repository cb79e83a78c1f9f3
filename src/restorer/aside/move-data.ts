// Runs move-data.py on a machine. Every change of existing data goes through it.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Readable } from 'node:stream';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { outputOf, retryUnstarted } from '../../lab/engine/process.ts';
import { DrillError, labFailure } from '../../support/errors.ts';
import { currentSignal } from '../../support/trace.ts';
import type { Helper } from '../machine/helper.ts';
import { type Claim, type Cleared, stateDirectory } from '../machine/record.ts';
import { adviseRemoval } from '../plan/removal.ts';

export const readProgram = (): string => readFileSync(join(import.meta.dirname, 'move-data.py'), 'utf8');

/** Exit code for a full disk, a network share, or a disk without extended attributes. */
const CANNOT_SET_ASIDE = 3;

type Options = Readonly<Record<string, string | boolean | undefined | readonly string[]>>;

export const toArguments = (options: Options): string[] =>
  Object.entries(options).flatMap(([name, value = false]) => {
    if (typeof value === 'boolean') return value ? `--${name}` : [];
    return [value].flat().map((one) => `--${name}=${one}`);
  });

export const optionsOf = ({ isFile, isBeside, keep }: Cleared): Options => ({
  file: isFile,
  beside: isBeside,
  keep,
});

/** @throws DrillError `cannot-set-aside`, `not-moved` */
async function run(
  { machine, id }: Helper,
  command: string,
  options: Options,
  input: string | Readable = '\n',
): Promise<string> {
  currentSignal().throwIfAborted();
  const words = toArguments({ state: stateDirectory(machine), ...options });
  const argv = ['python3', '-I', '-S', '-c', readProgram(), command, ...words];
  const { exitCode, stdout, stderr } = await retryUnstarted(
    async () => outputOf(await machine.engine.containers.startProcess(id, argv), input),
    input,
  );
  if (exitCode === 0) return stdout;
  const reason = stderr.trim().split('\n').at(-1) || `exit code ${exitCode}`;
  throw labFailure(`could not move data: ${reason}`, {
    code: exitCode === CANNOT_SET_ASIDE ? 'cannot-set-aside' : 'not-moved',
    node: machine.name,
  });
}

/** Returns the path of a volume or bind mount on the machine; undefined for a volume that does not exist. */
export const pathOf = async ({ machine }: Helper, source: string): Promise<string | undefined> =>
  source.startsWith('/')
    ? source
    : (await ignoreNotFound(machine.engine.volumes.inspect(source)))?.Mountpoint;

/** Sets aside whatever the target contains now. @param seen its identity in the plan, if it had data */
export async function clear(helper: Helper, attempt: string, target: Cleared, seen?: string): Promise<void> {
  const path = await pathOf(helper, target.source);
  if (path === undefined) return adopt(helper, attempt, target.source);
  try {
    await run(helper, 'clear', { attempt, name: target.source, path, seen, ...optionsOf(target) });
  } catch (error) {
    if (!(error instanceof DrillError) || error.code !== 'cannot-set-aside') throw error;
    const { machine } = helper;
    const hint = adviseRemoval({ machine, image: await machine.images.shell() }, [target]);
    throw labFailure(error.message, { code: error.code, hint });
  }
}

/** Journals where the earlier data of a target is. @param path default: it had none */
export async function adopt(helper: Helper, attempt: string, name: string, path?: string): Promise<void> {
  await run(helper, 'adopt', { attempt, name, path });
}

/** Archives files of a container. @param input their paths, an empty line, and the export @returns the paths that the export lacks */
export const saveFiles = async (
  helper: Helper,
  attempt: string,
  name: string,
  input: Readable,
): Promise<string[]> =>
  (await run(helper, 'save-files', { attempt, name }, input)).split('\n').filter(Boolean);

/** Moves restored files into the parent of `staging`. @returns the kept paths whose version from the backup was set aside */
export async function merge(helper: Helper, staging: string, keep: readonly string[]): Promise<string[]> {
  const options = {
    attempt: `${helper.record.attempts.at(-1)?.id}-backup`,
    name: `the backup of ${posix.dirname(staging)}`,
    path: staging,
    keep,
  };
  return JSON.parse(await run(helper, 'merge', options)) as string[];
}

/** Copies committed files that were set aside back into a directory, unless the backup has restored them. */
export async function addCommitted(helper: Helper, source: string): Promise<void> {
  for (const { id, targets } of helper.record.attempts.toReversed()) {
    const { committed = [] } = targets.find((one) => one.source === source && !one.isFile) ?? {};
    if (committed.length > 0)
      await run(
        helper,
        'add-missing',
        { attempt: id, name: source, path: source },
        JSON.stringify(committed),
      );
  }
}

/** Marks empty targets as those of this restore. A file does not exist yet, so its directory is marked. */
export async function claim(
  helper: Helper,
  targets: readonly Pick<Cleared, 'source' | 'isFile'>[],
): Promise<void> {
  const paths = await Promise.all(
    targets.map(async ({ source, isFile }) =>
      isFile ? posix.dirname(source) : ((await pathOf(helper, source)) ?? ''),
    ),
  );
  const marks = JSON.parse(await run(helper, 'claim', { name: helper.record.token, item: paths })) as Claim[];
  const added = targets.map(({ source }, index) => [source, { ...marks[index], path: paths[index] }]);
  await helper.write({ claims: { ...helper.record.claims, ...Object.fromEntries(added) } });
}

export async function releaseClaims(helper: Helper): Promise<void> {
  const { token, claims } = helper.record;
  await run(helper, 'release', { name: token, item: Object.values(claims).map(({ path }) => path) });
}

export interface Move {
  readonly attempt: string;
  /** The volume or path that had the data, or `container <name>`. */
  readonly name: string;
  readonly to: string;
}

/** Returns all that restores and rollbacks of this project have set aside, and that still exists. */
export const listMoves = async (helper: Helper): Promise<Move[]> =>
  JSON.parse(await run(helper, 'list-moves', {})) as Move[];
