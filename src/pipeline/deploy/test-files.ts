// Decides which files of a project get the test values of the drill file, and reads these.
import { existsSync } from 'node:fs';
import { resolvePath } from '../../sources/tool.ts';
import { usage } from '../../support/errors.ts';
import type { StackFacts, TestFile } from '../../project/compose/facts.ts';
import { withTestFiles, writeTestEnvFile, writeTestFile } from '../../project/compose/test-files.ts';
import type { BackupDrillInput } from '../../project/drill-file/definition.ts';
import { listExternalValues, readValue } from './externals.ts';

export type TestFields = Pick<BackupDrillInput, 'env-files' | 'secrets' | 'configs' | 'compose' | 'backup'>;

/** A backup job drill is the same on a laptop as in CI. Any other drill prefers production's file, which `restore` deploys. */
const isReplaced = (path: string, { backup }: TestFields): boolean =>
  backup !== undefined || !existsSync(path);

/** @param base directory of the drill file @throws DrillError `usage` for a file that can't be read */
export function readTestEnvFiles(fields: TestFields, base: string): Promise<TestFile[]> {
  const files = Object.entries(fields['env-files'] ?? {}).flatMap(([written, parts]) => {
    const path = resolvePath(base, written);
    if (!isReplaced(path, fields)) return [];
    const resolved = [parts]
      .flat()
      .map((part) => (typeof part === 'string' ? resolvePath(base, part) : part));
    return writeTestEnvFile(path, resolved, { isOfProject: fields.compose !== undefined });
  });
  return Promise.all(files);
}

/** Returns the stacks with the test values of the secrets and configs that have a `file`. @throws DrillError `usage` */
export function withTestObjects(
  stacks: readonly StackFacts[],
  fields: TestFields,
  base: string,
): Promise<StackFacts[]> {
  const externals = listExternalValues(stacks);
  const read = (stack: StackFacts, field: 'secrets' | 'configs'): Promise<TestFile>[] =>
    stack[field].flatMap(({ name: key, fullName, file: path }) => {
      const [name, source] =
        Object.entries(fields[field] ?? {}).find(
          ([name]) =>
            [key, fullName].includes(name) &&
            !externals.some((one) => `${one.kind}s` === field && one.name === name),
        ) ?? [];
      if (path === undefined || !source) return [];
      if (!('value' in source || 'file' in source) || stack.backedUp)
        throw usage(
          `${field}.${name}: the compose file reads it from ${path}, so the drill file can give it only a test value`,
          stack.backedUp
            ? 'Remove the entry: the drill takes that file from the backup.'
            : 'Write `{ value: <test value> }` or `{ file: <a file with a test value> }`.',
        );
      if (!isReplaced(path, fields)) return [];
      return readValue(`${field}.${name}`, source, base).then((value) =>
        writeTestFile({ path, field }, value),
      );
    });
  return Promise.all(
    stacks.map(async (stack) =>
      withTestFiles(stack, await Promise.all([...read(stack, 'secrets'), ...read(stack, 'configs')])),
    ),
  );
}
