// One command of a backup job, and what it does to data.
import { posix } from 'node:path';
import type { SyntaxNode } from 'unbash';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { Call } from '../../../support/shell/call.ts';
import { type Location, unknownLocation } from './locations.ts';
import type { View } from './view.ts';

/** What is at `source`, or below it, is afterwards at `target`. */
export interface Transfer {
  readonly source: Location;
  readonly target: Location;
  readonly isMove?: boolean;
  /** As its call has them. */
  readonly above?: readonly SyntaxNode[];
}

export interface JobCommand {
  readonly call: Call;
  readonly view: View;
  readonly stack: StackFacts;
  /** The variables at this call. */
  readonly values: Readonly<Record<string, string>>;
  /** The directories that the job has created. */
  readonly directories: readonly Location[];
  readonly stdin: Location | undefined;
  readonly stdout: Location;
}

/** Returns that the data at these paths, and the command's input, go where only the program knows. */
export const toUnknown = (
  { call, view, stdin }: JobCommand,
  option: string,
  paths: readonly string[],
): Transfer[] =>
  [
    ...paths.flatMap((word) => view.contentsOf(posix.resolve(call.folder, word)).map(({ source }) => source)),
    ...(stdin === undefined ? [] : [stdin]),
  ].map((source) => ({
    source,
    target: unknownLocation(`init does not know the option ${option} of ${call.program}`),
  }));
