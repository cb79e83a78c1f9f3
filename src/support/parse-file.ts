// Names the damaged file in the errors of its parser.
import { DrillError } from './errors.ts';

/** @param parse reads the contents of `file` @throws DrillError `usage` that names the file and its mistake if `parse` throws */
export function parseFile<T>(file: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (error instanceof DrillError) throw error;
    throw new DrillError(`${file}: damaged: ${firstMistake(error)}`, {
      code: 'damaged-file',
      blame: 'usage',
      hint: 'Replace the damaged file with an intact copy, for example from a backup.',
    });
  }
}

/** Returns one line: an error of a schema lists all mistakes, and its message is JSON. */
export function firstMistake(error: unknown): string {
  const { issues = [], message = String(error) } = error as {
    readonly issues?: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];
    readonly message?: string;
  };
  const [issue] = issues;
  return issue ? [...issue.path.map(String), issue.message].join(': ') : message;
}
