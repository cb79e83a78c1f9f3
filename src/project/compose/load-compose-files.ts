// Loads one compose file, fills in its variables, and knows the line of each value.
import { formatPath } from '../../support/schema-issues.ts';
import { usage } from '../../support/errors.ts';
import { readText } from '../../support/read-text.ts';
import { readYaml } from '../../support/yaml.ts';
import type { Position, Problem, TestFile, Variable } from './facts.ts';
import { interpolate } from './interpolate.ts';
import { type Fields, isFields } from './raw.ts';

export type Path = readonly (string | number)[];

/** What the files of a stack are read with. */
export interface ComposeSource {
  /** That of the first file: all relative paths start there. */
  readonly folder: string;
  /** What the shell that deploys has. */
  readonly env: Readonly<Record<string, string>>;
  readonly testFiles?: readonly TestFile[];
  readonly notes: Notes;
}

export interface ComposeFile extends ComposeSource {
  readonly file: string;
  /** As written. */
  readonly raw: Fields;
  /** With variables filled in. */
  readonly content: Fields;
  /** Returns the position of the value at `path`, or of its nearest parent. */
  positionOf(path: Path): Position;
}

/** @param file absolute path @throws DrillError `usage` for a file that can't be read, or is no mapping */
export async function loadFile(file: string, source: ComposeSource): Promise<ComposeFile> {
  const { env, notes } = source;
  const tree = readYaml(await readText(file), {
    name: file,
    hint: 'Correct the file: Docker can’t read it either.',
  });
  if (!isFields(tree.value))
    throw usage(
      `${file}: ${tree.value === undefined ? 'the file is empty' : 'this is not a compose file'}`,
      'Correct the path so that it names a compose file: a YAML file with a `services:` section.',
    );
  const positionOf = (path: Path): Position => ({ file, line: tree.nearestTo(path, 'key').line });
  const fill = (value: string, path: Path): string => {
    const { text: filled, variables, refusal, surprise, suitsCompose } = interpolate(value, env);
    if (filled === value) return value;
    const position = positionOf(path);
    for (const name of variables) notes.variable(name, Object.hasOwn(env, name), position);
    const where = formatPath(path);
    if (refusal) notes.refused(`${where}: ${refusal}`, position, { suitsCompose });
    if (surprise) notes.surprise(`${where}: ${surprise}`, position);
    return filled;
  };
  return {
    ...source,
    file,
    raw: tree.value,
    content: mapTexts(tree.value, fill) as Fields,
    positionOf: positionOf,
  };
}

export function mapTexts(
  value: unknown,
  change: (text: string, path: Path) => string,
  path: Path = [],
): unknown {
  if (typeof value === 'string') return change(value, path);
  if (Array.isArray(value)) return value.map((one, index) => mapTexts(one, change, [...path, index]));
  if (!isFields(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [key, mapTexts(one, change, [...path, key])]),
  );
}

type Remarks = Pick<Problem, 'suitsCompose' | 'breaks' | 'missingFile'>;

/** Collects variables, and what Docker refuses, ignores or changes, while files are read. */
export class Notes {
  readonly #variables = new Map<string, Variable>();
  readonly #problems = new Map<string, Problem>();

  get variables(): readonly Variable[] {
    return [...this.#variables.values()];
  }

  /** Fatal ones first. */
  get problems(): readonly Problem[] {
    return [...this.#problems.values()].toSorted((a, b) => Number(b.isFatal) - Number(a.isFatal));
  }

  variable(name: string, isSet: boolean, position: Position): void {
    if (!this.#variables.has(name)) this.#variables.set(name, { name, isSet, position: position });
  }

  /** Docker refuses the stack because of it. */
  refused(reason: string, position: Position, more: Remarks = {}): void {
    this.#add({ reason, isFatal: true, position, ...more });
  }

  /** Docker deploys the stack, but not as it reads. */
  surprise(reason: string, position: Position, more: Remarks = {}): void {
    this.#add({ reason, isFatal: false, position, ...more });
  }

  #add(problem: Problem): void {
    if (!this.#problems.has(problem.reason)) this.#problems.set(problem.reason, problem);
  }
}
