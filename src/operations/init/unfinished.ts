// Finds what is left to do in a drill file, before it is read as a drill: each line that `init` marked, and names of fields that were meant.
import { relative } from 'node:path';
import { formatPath } from '../../support/schema-issues.ts';
import { DrillError, usage } from '../../support/errors.ts';
import { nearestName } from '../../support/nearest-name.ts';
import { readText } from '../../support/read-text.ts';
import { readYaml } from '../../support/yaml.ts';
import { isFields } from '../../project/compose/raw.ts';
import { BackupDrill, Expectation, RestoreEntry } from '../../project/drill-file/definition.ts';
import { isOptionalField, PLACEHOLDER } from '../../project/drill-file/placeholders.ts';

type Path = readonly (string | number)[];

/** @throws DrillError `unfinished` with the line of each placeholder; `usage` for a field whose name is nearly right */
export async function requireFinished(file: string): Promise<void> {
  const name = relative(process.cwd(), file);
  const tree = readYaml(await readText(file), { name, hint: 'Correct the file. Nothing was started.' });
  const lineOf = (path: Path): number => tree.nearestTo(path, 'key').line;
  const unfilled: { readonly line: number; readonly field: string; readonly word: string }[] = [];
  for (const [path, text] of textsIn(tree.value)) {
    const field = String(path.at(-1));
    const known = fieldsAt(path);
    const meant = known.includes(field) ? undefined : nearestName(field, known);
    if (meant !== undefined && meant.toLowerCase() === field.toLowerCase().replaceAll('_', '-'))
      throw usage(
        `${name}, line ${lineOf(path)}: unknown field ${field}`,
        `Rename the field to \`${meant}\`.`,
      );
    const words = isOptionalField(path[0]) ? [] : (`${field} ${text ?? ''}`.match(PLACEHOLDER) ?? []);
    for (const word of words)
      unfilled.push({
        line: lineOf(path),
        field:
          path[0] === 'restore' && String(path[1]).includes('/')
            ? `the restore target ${path[1]}`
            : formatPath(path),
        word,
      });
  }
  if (unfilled.length === 0) return;
  const list = unfilled
    .map(({ line, field, word }) => `line ${line}: ${field} still has the placeholder ${word}`)
    .join('\n');
  const lines = [...new Set(unfilled.map(({ line }) => line))].join(', ');
  // A notification has only the reason, and the data of such a restore target may be missing in the backup.
  const fields = [...new Set(unfilled.map(({ field }) => field))].join(', ');
  const reason =
    unfilled.length === 1 ? list : `lines ${lines}: ${unfilled.length} values to fill in: ${fields}`;
  throw new DrillError(`${name}, ${reason}`, {
    code: 'unfinished',
    blame: 'usage',
    ...(unfilled.length > 1 && { output: list, isOwnOutput: true }),
    hint:
      unfilled.length === 1
        ? 'Replace the placeholder with the real value. The comment on that line says what is needed.'
        : 'Replace each placeholder with the real value. The comment on its line says what is needed.',
  });
}

/** Yields each field and entry, with its value if that is a text. */
function* textsIn(value: unknown, path: Path = []): Generator<readonly [Path, string | undefined]> {
  const entries = Array.isArray(value) ? value.entries() : isFields(value) ? Object.entries(value) : [];
  for (const [key, one] of entries) {
    const below = [...path, key];
    yield [below, typeof one === 'string' ? one : undefined];
    yield* textsIn(one, below);
  }
}

const keysOf = (kinds: readonly { readonly shape: object }[]): string[] =>
  kinds.flatMap(({ shape }) => Object.keys(shape));
const TOP = keysOf([BackupDrill]);
const OF_ENTRIES: Readonly<Record<string, readonly string[]>> = {
  restore: keysOf(RestoreEntry.options),
  expect: keysOf(Expectation.options),
};

/** Returns the names that a field at this place can have; none where the user chooses them. */
const fieldsAt = ([top, ...below]: Path): readonly string[] =>
  below.length === 0 ? TOP : below.length === 2 ? (OF_ENTRIES[String(top)] ?? []) : [];
