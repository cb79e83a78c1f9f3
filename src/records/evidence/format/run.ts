// One run as it is stored: its directory with every file in it, its statement, plan and attestations. Nothing is judged here.
import { readFileSync } from 'node:fs';
import { basename, join, relative, resolve, sep } from 'node:path';
import { parseFile } from '../../../support/parse-file.ts';
import { listTree } from '../../../support/list-tree.ts';
import { type Attestation, parseAttestation } from './attestation.ts';
import {
  ATTESTATIONS,
  BUNDLE_FILE,
  MERGED_RUNS,
  PLAN_FILE,
  STATEMENT_FILE,
  TEST_RESULT_FILE,
} from './files.ts';
import { attempt, type Problem } from './json.ts';
import { parsePlan, type EvidencePlan } from './plan.ts';
import { EVIDENCE, type EvidencePredicate, TEST_RESULT, type TestResult } from './predicate.ts';
import { parseSignedStatement, parseStatement, type Statement } from './statement.ts';

export interface StoredRun {
  readonly path: string;
  readonly name: string;
  /** Paths of regular files, relative to the run and separated by slashes, sorted. */
  readonly files: readonly string[];
  /** Paths of what is neither a regular file nor a directory, such as links. */
  readonly others: readonly string[];
  /** Null if there is none, and if it can't be read: `problems` says why. So for the others. */
  readonly statement: Statement<EvidencePredicate> | null;
  readonly testResult: Statement<TestResult> | null;
  readonly plan: EvidencePlan | null;
  readonly attestations: readonly Attestation[];
  /** Of the files above that can't be read. */
  readonly problems: readonly Problem[];
  /** The runs that this one was merged from, with nothing but their evidence. */
  readonly merged: readonly StoredRun[];
}

export function readRun(directory: string): StoredRun {
  const { files, others } = listFiles(directory);
  const problems: Problem[] = [];
  const read = <T>(name: string, parse: (file: Buffer) => T): T | null => {
    if (!files.includes(name)) return null;
    const result = attempt(name, () => parse(readFileSync(join(directory, name))));
    if (result.ok) return result.value;
    problems.push(result.problem);
    return null;
  };
  const parts = files.flatMap((file) =>
    file.startsWith(`${MERGED_RUNS}/`) ? (file.split('/')[1] ?? []) : [],
  );
  return {
    path: directory,
    name: basename(resolve(directory)),
    files,
    others,
    statement: files.includes(BUNDLE_FILE)
      ? read(BUNDLE_FILE, (file) => parseSignedStatement(EVIDENCE, file))
      : read(STATEMENT_FILE, (file) => parseStatement(EVIDENCE, file)),
    testResult: read(TEST_RESULT_FILE, (file) => parseSignedStatement(TEST_RESULT, file)),
    plan: read(PLAN_FILE, parsePlan),
    attestations: files
      .filter((name) => name.startsWith(`${ATTESTATIONS}/`))
      .flatMap((name) => read(name, (file) => parseAttestation(file, name)) ?? []),
    problems,
    merged: [...new Set(parts)]
      .sort((a, b) => Number(a) - Number(b))
      .map((name) => readRun(join(directory, MERGED_RUNS, name))),
  };
}

/** @throws DrillError `usage` that names the first file which can't be read */
export function requireReadable({ path, problems }: StoredRun): void {
  for (const { where, what } of problems)
    parseFile(join(path, where), () => {
      throw new Error(what);
    });
}

/** Returns the plan of a run, or those of the runs that it was merged from. */
export const plansOf = ({ plan, merged }: StoredRun): readonly EvidencePlan[] =>
  plan ? [plan] : merged.flatMap(plansOf);

/** Returns what people stated before the run, from the first plan that has it. */
export const factsOf = (run: StoredRun): EvidencePlan['facts'] =>
  plansOf(run).find(({ facts }) => facts)?.facts ?? null;

/** Returns the digest that each file must have. Pages that were rendered again for an attestation have that of the newest one. */
export function digestsOf(
  { subjects }: Statement<unknown>,
  attestations: readonly Attestation[],
): ReadonlyMap<string, string> {
  const pages = attestations
    .flatMap((attestation) => [...attestation.subjects])
    // Only pages show attestations: no attestation may replace data.
    .filter(([name]) => name.endsWith('.html') && subjects.has(name));
  return new Map([...subjects, ...pages]);
}

export function listFiles(directory: string): Pick<StoredRun, 'files' | 'others'> {
  const entries = listTree(directory);
  const namesOf = (those: typeof entries): string[] =>
    those
      .map(({ parentPath, name }) => relative(directory, join(parentPath, name)).replaceAll(sep, '/'))
      .sort();
  return {
    files: namesOf(entries.filter((entry) => entry.isFile())),
    others: namesOf(entries.filter((entry) => !entry.isFile() && !entry.isDirectory())),
  };
}
