// The results of `.ci/full`: one line of JSON for each file of tests and each other step, appended as soon as it has ended.
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';

export interface Result {
  /** The path of a file of tests, or the name of a step. */
  readonly name: string;
  /** The commit, with a digest of the uncommitted changes if there are any. */
  readonly revision: string;
  readonly passed: boolean;
  readonly seconds: number;
  /** Each with its reason. */
  readonly skipped: readonly string[];
}

export function appendResult(file: string, result: Result): void {
  mkdirSync(dirname(file), { recursive: true });
  // The line break comes first, so that it also ends a line that a kill has cut off.
  appendFileSync(file, `\n${JSON.stringify(result)}`);
}

/** Returns the oldest first. */
export const readResults = (file: string): Result[] =>
  (existsSync(file) ? readFileSync(file, 'utf8') : '').split('\n').flatMap((line) => {
    try {
      return JSON.parse(line) as Result;
    } catch {
      return [];
    }
  });

export const latestOf = (results: readonly Result[]): ReadonlyMap<string, Result> =>
  new Map(results.map((one) => [one.name, one]));
