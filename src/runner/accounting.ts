// Records which contents of the backups no drill restores.
import { dirname, join, relative } from 'node:path';
import type { Drill } from '../drill/plan.ts';
import { type AccountedBackup, type Accounting, ACCOUNTING_FILE } from '../model/accounting.ts';
import { accountForBackups } from '../pipeline/locate/accounting/account-for-backups.ts';
import { WITHOUT_DRILL } from '../project/drill-file/without-drill.ts';
import { toJson } from '../pipeline/report/write.ts';
import { reasonOf } from '../support/errors.ts';
import { formatRoughly } from '../support/size.ts';
import { writeAtomically } from '../support/write-file.ts';

/** Never fails. @param directory of the run @returns the lines for the terminal */
export async function recordAccounting(drills: readonly Drill[], directory: string): Promise<string[]> {
  const backups: AccountedBackup[] = [];
  const lines: string[] = [];
  try {
    for (const [base, own] of Map.groupBy(drills, ({ file }) => dirname(file))) {
      const found = await accountForBackups(base, { of: new Set(own.map(({ name }) => name)) });
      backups.push(...found);
      lines.push(...describe(found, relative(process.cwd(), join(base, WITHOUT_DRILL))));
    }
    const accounting: Accounting = { schema: 'swarm-drill/accounting@1', backups };
    if (backups.length > 0) await writeAtomically(join(directory, ACCOUNTING_FILE), toJson(accounting));
  } catch (error) {
    lines.push(`note: the contents of the backup could not be listed: ${reasonOf(error)}`);
  }
  return lines;
}

function describe(backups: readonly AccountedBackup[], excuses: string): string[] {
  const open = backups.flatMap(({ items }) => items).filter(({ status }) => status !== 'excluded');
  const projects = open.filter(
    ({ kind, note, status }) => kind === 'compose file' && (note === undefined || status === 'unreadable'),
  );
  const others = open.filter((one) => !projects.includes(one));
  const bytes = others.reduce((sum, one) => sum + one.bytes, 0);
  const names = backups.flatMap(({ name, items }) => (items.some((one) => others.includes(one)) ? name : []));
  return [
    ...projects.map(
      ({ path }) =>
        `note: the backup has a project without a drill: ${path}. Run \`swarm-drill init --from …\` again, or add the project to ${excuses}`,
    ),
    ...(others.length === 0
      ? []
      : [
          `note: the backup also contains data that no drill restores: ${formatRoughly(bytes)} in ${names.join(', ')}. The report lists the paths. If a recovery needs that data, add it to a drill`,
        ]),
  ];
}
