// Says after a run which projects the backup has that no drill restores.
import { dirname, join, relative } from 'node:path';
import { listDrillFiles } from '../drill/file-name.ts';
import { findWithoutDrill, WITHOUT_DRILL } from '../own-backup/backed-up/without-drill.ts';
import { readFields } from '../own-backup/drill-file/read-fields.ts';
import { groupBy } from '../support/backports/backports.ts';
import { reasonOf } from '../support/errors.ts';
import { PROJECT } from '../support/project.ts';

/** Never fails. @returns a line for each */
export async function describeNewProjects(): Promise<string[]> {
  const files = listDrillFiles(PROJECT).filter(({ file }) => !file.endsWith('.ts'));
  const lines: string[] = [];
  for (const [base, own] of groupBy(files, ({ file }) => dirname(file))) {
    const read = own.map(({ name, file }) =>
      readFields(file).then(
        (drill) => ({ name, drill }),
        () => [],
      ),
    );
    const excuses = relative(process.cwd(), join(base, WITHOUT_DRILL));
    try {
      for (const found of await findWithoutDrill((await Promise.all(read)).flat(), base))
        lines.push(
          `note: the backup has a project without a drill: ${found}. Type \`swarm-drill init --from …\` again, or add it to ${excuses}`,
        );
    } catch (error) {
      lines.push(`note: projects without a drill could not be looked for: ${reasonOf(error)}`);
    }
  }
  return lines;
}
