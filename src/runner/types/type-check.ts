// Checks the types of drills before they run: Node.js runs TypeScript without a look at its types. What passed is not checked again
// until a file changes, and a check runs while the lab opens.
import { statSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import type { Drill } from '../../drill/plan.ts';
import { keyOf } from '../../lab/image/cache.mjs';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { runProgram } from '../../support/program/command.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { PACKAGE, PROJECT, siblingModule } from '../../support/project.ts';

const WORKER = siblingModule(import.meta, 'type-check-worker');

/** What the worker prints. */
export interface CheckedTypes {
  readonly errors: readonly string[];
  /** Every file that the result depends on, including missing ones. */
  readonly files: readonly string[];
}

/**
 * Starts the check. It ends when it is disposed.
 * @param drills those in TypeScript are checked, unless they have a mistake already
 * @param print gets the first error as soon as it is known: the lab may take minutes to open
 */
export function startTypeCheck(
  drills: readonly Pick<Drill, 'file' | 'mistake'>[],
  print: (error: string) => void,
) {
  const files = [
    ...new Set(drills.flatMap(({ file, mistake }) => (file.endsWith('.ts') && !mistake ? file : []))),
  ];
  const stop = new AbortController();
  const passed = files.length === 0 ? Promise.resolve() : checkTypes(files, stop.signal);
  passed.catch((error: unknown) => {
    if (!stop.signal.aborted) print(`types: ${reasonOf(error)}`);
  });
  return {
    /** Rejects with a DrillError `usage`: file, line and message of each error. */
    passed,
    [Symbol.dispose]: () => stop.abort(),
  };
}

/**
 * Returns the error for each drill that it affects. An error outside of the drill files affects all
 * TypeScript drills, because any may import that file.
 * @param error from the type check, with one line for each type error
 */
export function findMistyped(drills: readonly Drill[], error: unknown): (Error | undefined)[] {
  if (!(error instanceof DrillError)) throw error;
  const files = (error.output ?? error.message).split('\n').map((line) => line.split(':')[0]);
  const nameOf = ({ file }: Drill): string => relative(process.cwd(), file);
  const isShared = files.some((file) => !drills.some((drill) => nameOf(drill) === file));
  const isWrong = (drill: Drill): boolean =>
    drill.file.endsWith('.ts') && (isShared || files.includes(nameOf(drill)));
  return drills.map((drill) => (isWrong(drill) ? error : undefined));
}

async function checkTypes(files: readonly string[], cancelSignal: AbortSignal): Promise<void> {
  const marker = join(cacheDirectory(), 'types', keyOf(PACKAGE, PROJECT, files));
  if (await isUnchanged(marker)) return;
  const began = Date.now();
  // The compiler is a child process of the worker, and ignores SIGTERM while it is busy.
  const output = await runProgram(process.execPath, [WORKER, ...files], {
    cancelSignal,
    killDescendants: true,
    killSignal: 'SIGKILL',
  });
  const checked = JSON.parse(output) as CheckedTypes;
  if (checked.errors.length > 0) throw wrongTypes(checked.errors);
  const changes = changesOf(checked.files);
  if (Object.values(changes).some((changed) => changed > began)) return;
  // Where the cache can't be written, the next run checks again.
  await mkdir(dirname(marker), { recursive: true })
    .then(() => writeFile(marker, JSON.stringify(changes)))
    .catch(() => undefined);
}

function wrongTypes(errors: readonly string[]): DrillError {
  const [first = '', ...others] = errors;
  return new DrillError(others.length > 0 ? `${first} (and ${others.length} more)` : first, {
    code: 'usage',
    blame: 'usage',
    ...(others.length > 0 && { output: errors.join('\n'), isOwnOutput: true }),
    hint: 'Correct the file, or skip the type check with --no-check. No drill was started.',
  });
}

async function isUnchanged(marker: string): Promise<boolean> {
  const passed = await readFile(marker, 'utf8').catch(() => '{}');
  const files = Object.keys(JSON.parse(passed) as object);
  return files.length > 0 && JSON.stringify(changesOf(files)) === passed;
}

const changesOf = (files: readonly string[]): Readonly<Record<string, number>> =>
  Object.fromEntries(files.map((file) => [file, changeOf(file)]));

/**
 * Returns when a file was last changed or moved, in ms since 1970; 0 if it does not exist. It is synchronous
 * because there are over a thousand files, and a promise costs more than the `stat`.
 */
function changeOf(file: string): number {
  try {
    return statSync(file).ctimeMs;
  } catch {
    return 0;
  }
}
