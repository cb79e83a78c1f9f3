// One command of a backup job, and what it does to data.
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { Call } from '../../../support/shell/calls.ts';
import type { Location } from './locations.ts';
import type { View } from './view.ts';

/** What is at `source`, or below it, is afterwards at `target`. */
export interface Transfer {
  readonly source: Location;
  readonly target: Location;
  readonly isMove?: boolean;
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

const WITH_VALUE =
  /^(?:-e|--(?:i?exclude|include|endpoint(?:-url)?|profile|region|storage-class|acl|config|link-dest|repo|tag))$/;

/** The values of other options count as operands. That does no harm, since they name no data. */
export const operandsOf = ({ words }: Pick<Call, 'words'>): string[] =>
  words.filter((word, at) => at > 0 && !/^-./.test(word) && !WITH_VALUE.test(words[at - 1] ?? ''));
