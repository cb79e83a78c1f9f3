// Reads the fields of a `*.drill.yml`, and none of the files that they name.
import { relative } from 'node:path';
import { readText } from '../../support/read-text.ts';
import { parseYaml } from '../../support/yaml.ts';
import { BackupDrill, TEXT_FIELDS } from './definition.ts';
import { withoutUnfilledLines } from './placeholders.ts';

/** @throws DrillError `usage` with file and line of each mistake */
export async function readFields(file: string): Promise<BackupDrill> {
  const name = relative(process.cwd(), file);
  const hint =
    'Correct the drill file. For a description of all fields, see docs/reference/drill-file.md. Nothing was started.';
  return withoutUnfilledLines(
    parseYaml(BackupDrill, await readText(file), { name, hint, texts: TEXT_FIELDS }),
  );
}
