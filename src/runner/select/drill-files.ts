// Finds the drills of the project: each file is drills/<name>.drill.ts, or any other in the project that is named by its path.
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { DRILL_SUFFIX, type DrillFile, listDrillFiles, toDrillFile } from '../../drill/file-name.ts';
import { declaredDrills } from '../../drill/drill.ts';
import type { Drill, UnloadedPlan } from '../../drill/plan.ts';
import type { Tag } from '../../drill/tags.ts';
import { describeError, DrillError, hintOf, reasonOf, reworded, usage } from '../../support/errors.ts';
import { nearestName } from '../../support/nearest-name.ts';
import { PACKAGE, PROJECT } from '../../support/project.ts';
import { loadOwnCode } from '../jobs/unhandled.ts';
import type { Overrides } from '../../project/drill-file/overrides.ts';

const SUFFIXES = '*.drill.ts or *.drill.yml';

/** As `findDrills`. @throws DrillError `usage` also if each of these drills has a mistake */
export async function selectDrills(names: readonly string[], overrides: Overrides = {}): Promise<Drill[]> {
  const drills = await findDrills(names, overrides);
  requireStartable(drills);
  return drills;
}

/**
 * Returns the drills with these names, in this order, or every drill without names. The name of a file, or its path, selects all its
 * drills. One whose file has a mistake says so, and doesn't stop the others.
 * @throws DrillError `usage` for an unknown name
 */
export async function findDrills(names: readonly string[], overrides: Overrides = {}): Promise<Drill[]> {
  // Outside the clone, its built-in drills must be named. Nobody who runs the command there means all of them.
  if (names.length === 0 && PROJECT === PACKAGE && relative(PACKAGE, process.cwd()).startsWith('..'))
    throw noDrills(process.cwd());
  const files = listDrillFiles(PROJECT).sort((a, b) => a.name.localeCompare(b.name));
  const path = names.find((name) => name.includes('/') && !DRILL_SUFFIX.test(name) && !existsSync(name));
  if (path !== undefined) throw noSuchFile(path);
  if (files.length === 0 && !names.some((name) => fileAt(name))) throw noDrills();
  const load = (file: DrillFile) => tryToLoad(file, overrides);
  const found = names.length === 0 ? (await Promise.all(files.map(load))).flat() : [];
  for (const name of names) {
    const path = fileAt(name);
    const isPart = (one: DrillFile): boolean => name.startsWith(`${one.name}.`);
    const file = path ?? files.find((one) => one.name === name) ?? files.find(isPart);
    const here = file ? await load(file) : [];
    const meant = here.filter(
      (one) => path || file?.name === name || one.name === name || isAlsoCalled(one, name) || one.mistake,
    );
    if (meant.length === 0)
      throw unknownDrill(
        name,
        [...files, ...here].map((one) => one.name),
      );
    found.push(...meant);
  }
  return [...Map.groupBy(found, ({ name }) => name).values()].flatMap(requireOneFile);
}

const isAlsoCalled = ({ plan }: Drill, name: string): boolean =>
  plan.alias === name || (plan.earlierNames?.includes(name) ?? false);

export const listDrillNames = (): string[] => listDrillFiles(PROJECT).map(({ name }) => name);

/** Whether an argument of `run` is the path of a dump. The name of a drill wins over a file or directory of that name. */
export const isDumpPath = (name: string): boolean =>
  !DRILL_SUFFIX.test(name) && existsSync(name) && !listDrillNames().includes(name);

interface Startable extends Pick<Drill, 'name'> {
  readonly mistake?: Error | undefined;
}

/** @param drills all of them; one that can start has no mistake @throws DrillError `usage` if none can, with the name of each drill */
export function requireStartable(drills: readonly Startable[]): void {
  const mistakes = drills.flatMap(({ mistake }) => mistake ?? []);
  const [first, ...others] = mistakes;
  if (!first || mistakes.length < drills.length) return;
  // Many reasons already name the drill's file and line.
  const reasons = drills.map(({ name, mistake }) => {
    const reason = reasonOf(mistake);
    const isNamed = reason.includes(`${name}.drill.`) || reason.startsWith(`drill ${name}:`);
    return isNamed ? reason : `drill "${name}": ${reason}`;
  });
  if (others.length === 0) throw first instanceof DrillError ? reworded(first, reasons.join('')) : first;
  throw new DrillError(`no drill can start, because each has an error. The first error is in ${reasons[0]}`, {
    code: 'usage',
    blame: 'usage',
    output: reasons.join('\n'),
    isOwnOutput: true,
    hint: hintOf(first),
  });
}

/** Loads the drills of a file. If that fails, it returns a placeholder drill with the error as its `mistake`. */
export async function tryToLoad(file: DrillFile, overrides: Overrides): Promise<Drill[]> {
  try {
    return await loadDrills(file, overrides);
  } catch (mistake) {
    const tags = await readTagsOf(file);
    const plan: UnloadedPlan = {
      kind: 'unloaded',
      topology: { managers: 0, workers: 0 },
      objectives: {},
      ...(tags && { tags }),
    };
    const isUnfinished = mistake instanceof DrillError && mistake.code === 'unfinished';
    const title = isUnfinished ? 'unfinished' : 'invalid drill file';
    return [{ ...file, title, plan, mistake: mistake as Error }];
  }
}

/**
 * Reads only the tags. A pull request's job lacks the secrets to load a nightly drill, but must still be able
 * to skip it.
 * @returns undefined if they can't be read
 */
async function readTagsOf({ file }: DrillFile): Promise<readonly Tag[] | undefined> {
  if (/\.ts$/i.test(file)) return undefined;
  const { readTags } = await import('../../drill-kinds/backup-drill.ts');
  return readTags(file).catch(() => undefined);
}

/** Returns the file if the name is the path of one. */
function fileAt(name: string): DrillFile | undefined {
  const file = resolve(name);
  if (!DRILL_SUFFIX.test(name)) return undefined;
  if (!existsSync(file)) throw noSuchFile(name);
  if (relative(PROJECT, file).startsWith('..'))
    throw usage(
      `the drill file "${name}" is outside the project directory ${PROJECT}`,
      'Move the drill file to the drills/ directory of this project.',
    );
  return toDrillFile(file);
}

/** Returns the drills that the file declares. @throws DrillError `usage` for a file that can't be loaded or declares none */
export async function loadDrills({ file }: DrillFile, overrides: Overrides = {}): Promise<Drill[]> {
  try {
    await importDrill(file, overrides);
  } catch (cause) {
    // Usage errors have their own hint, and editing the file would not fix a failure of the machine.
    if (cause instanceof DrillError && (cause.blame === 'usage' || cause.blame === 'lab')) throw cause;
    throw new DrillError(
      `${relative(process.cwd(), file)} can't be loaded: ${cause instanceof ReferenceError ? 'JavaScript error: ' : ''}${reasonOf(cause)}`,
      {
        code: 'usage',
        blame: 'usage',
        output: withoutLoader(describeError(cause)),
        isOwnOutput: true,
        hint: 'Correct the file. Nothing was started.',
        cause,
      },
    );
  }
  const drills = declaredDrills().filter((drill) => drill.file === file);
  if (drills.length === 0)
    throw usage(
      `${relative(process.cwd(), file)} declares no drill`,
      'Export the result of `drill(title, plan)` from that file. For a tutorial, see docs/guides/6-your-own-scenario.md.',
    );
  return drills;
}

/**
 * Also awaits the default export, because a drill of a stored backup is declared only after its compose files
 * are read.
 */
async function importDrill(file: string, overrides: Overrides): Promise<void> {
  if (!/\.ts$/i.test(file)) {
    const { requireFinished } = await import('../../operations/init/unfinished.ts');
    const { loadDrillFile } = await import('../../drill-kinds/backup-drill.ts');
    await requireFinished(file);
    await loadDrillFile(file, overrides);
    return;
  }
  const { importTypeScript } = await import('./import-typescript.ts');
  const { default: declared } = (await loadOwnCode(() => importTypeScript(file, overrides))) as {
    readonly default?: unknown;
  };
  await declared;
  if (!(overrides.at ?? overrides.images)) return;
  const { readOf } = await import('../../drill-kinds/backup-drill.ts');
  const drill = declaredDrills().findLast((one) => one.file === file);
  // A drill whose backup lacks its compose files reports that when it runs.
  const read = drill && (await Promise.try(readOf, drill).catch(() => undefined));
  // Node.js itself loads a JavaScript module, which then gets the library without the overrides.
  if (read && !(read.overrides.at ?? read.overrides.images))
    throw usage(
      `${relative(process.cwd(), file)} gets \`backupDrill\` through a JavaScript module, so ${overrides.images ? '--image' : '--at'} can't reach it`,
      "Import it in the drill file itself: `import { backupDrill } from 'swarm-drill'`.",
    );
}

/**
 * Reports a duplicate name as a mistake. Drills and their report directories are identified by name, so only
 * one would run.
 */
function requireOneFile([drill, ...same]: readonly Drill[]): Drill[] {
  // A drill in YAML is declared each time that it is read.
  const other = same.find((one) => one !== drill && (one.file !== drill?.file || one.file.endsWith('.ts')));
  if (!drill || !other) return drill ? [drill] : [];
  if (other.file === drill.file)
    return [
      {
        ...drill,
        mistake: usage(
          `the drill "${drill.name}" is declared twice in ${relative(process.cwd(), drill.file)}`,
          "In one of the two declarations, set `variant` to a word that the other does not use, e.g. `variant: 'second'`. The variant becomes part of the drill's name.",
        ),
      },
    ];
  const mistake = usage(
    `two files declare a drill named ${drill.name}: ${[drill, other].map(({ file }) => relative(process.cwd(), file)).join(' and ')}`,
    'Rename one of the two files, or pass only one of their paths to each command.',
  );
  return [{ ...drill, mistake }];
}

const LOADERS = [
  'node:internal',
  '/node_modules/jiti/',
  ...['../../cli/', '../'].map((directory) => new URL(directory, import.meta.url).href),
];

/** Removes the lines of a stack trace that are about how Node.js and this program load files. */
const withoutLoader = (trace: string): string =>
  trace
    .split('\n')
    .filter((line) => !(/^ +at /.test(line) && LOADERS.some((place) => line.includes(place))))
    .join('\n');

const noSuchFile = (path: string): Error =>
  usage(
    `${path}: no such file`,
    'Correct the path, or pass the name of a drill instead. `swarm-drill list` lists the names.',
  );

const noDrills = (project = PROJECT): Error =>
  usage(
    `this project has no drill: there is no ${SUFFIXES} in ${join(project, 'drills')}`,
    'Run `swarm-drill init <compose file>` to write a drill for your stack, or `swarm-drill init --example` to write an example. docs/guides/6-your-own-scenario.md is a tutorial.',
  );

function unknownDrill(name: string, known: readonly string[]): Error {
  const meant = nearestName(name, known);
  return usage(
    `expected the name of a drill, or the path of a dump or a ${SUFFIXES} file, got "${name}"`,
    `${meant ? `Did you mean "${meant}"? ` : ''}\`swarm-drill list\` lists all drills.`,
  );
}
