// What `listCalls` returns for each command of a script, and its options.
import type { SyntaxNode } from 'unbash';

/** A simple command. In its words, `$?` stands for what only a run would tell. */
export interface Call {
  readonly line: number;
  /** Without its directory, and without `sudo` and its like. Empty for a command that only assigns. */
  readonly program: string;
  /** The program as it is written, and its arguments. */
  readonly words: readonly string[];
  /** `NAME=value` in front of the program, or after `export` and its like. */
  readonly assignments: readonly {
    readonly name: string;
    readonly value: string;
    readonly isPassedOn: boolean;
  }[];
  /** The files of `<`, and those of `>` and `>>`. */
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
  /** The texts of `<<` and `<<<`. */
  readonly documents: readonly string[];
  /** The working directory, as far as `cd` with a known path says. */
  readonly folder: string;
  readonly isInFunction: boolean;
  /** The loops, branches and functions that contain it, the nearest first, also those around the call of its script. */
  readonly above: readonly SyntaxNode[];
  /** Whether it is in a branch of `case "$1"` that the argument does not select. */
  readonly isSkipped: boolean;
  /** The call whose output it reads through `|`. */
  readonly pipedFrom?: Call | undefined;
  /** The call of the script or function that has it. */
  readonly caller?: Call | undefined;
  /** The absolute path of the script that it runs or sources, if `include` has its text. */
  readonly included?: string | undefined;
  /** The included script that has this call. */
  readonly within?: string | undefined;
}

export interface CallOptions {
  /** The variables with which it starts. */
  readonly values?: Readonly<Record<string, string>>;
  /** Returns the text of a script that it runs or sources. The calls of that script then follow the call. */
  readonly include?: (path: string) => string | undefined;
  /**
   * Lists the calls as a run would make them: those of a function after each of its calls, with its arguments,
   * those of a `for` loop once for each word, and none that needs a variable without a value. The script then has no arguments but those in `values`.
   */
  readonly asRun?: boolean;
}
