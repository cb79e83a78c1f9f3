// Prints after `init` what the backup contains and no drill restores.
import { relative, join } from 'node:path';
import type { AccountedItem } from '../../model/accounting.ts';
import {
  accountForBackups,
  type AccountingOptions,
} from '../../pipeline/locate/accounting/account-for-backups.ts';
import { WITHOUT_DRILL } from '../../project/drill-file/without-drill.ts';
import { inOneLine } from '../../operations/init/drill-text.ts';
import { formatRoughly } from '../../support/size.ts';

/** Of one backup, the largest first. The page of each run has the others. */
const SHOWN = 40;

/** @param base directory of the drills @param named paths that were printed with their cause already */
export async function printAccounting(
  base: string,
  options: AccountingOptions,
  named: readonly string[] = [],
): Promise<void> {
  let hasOpen = false;
  for (const { name, error, items } of await accountForBackups(base, options)) {
    const open = items.filter(({ status, path }) => status !== 'excluded' && !named.includes(path));
    if (error !== undefined) console.log(`\n${name} could not be listed: ${error}`);
    if (open.length === 0) continue;
    hasOpen = true;
    console.log(`\nThe backup (${name}) contains items that no drill restores:`);
    for (const item of open.slice(0, SHOWN)) console.log(inOneLine(describe(item)));
    if (open.length > SHOWN)
      console.log(`  and ${open.length - SHOWN} more, which the page of each run lists`);
  }
  if (hasOpen)
    console.log(
      `Add each item under \`restore\` in a drill file. To exclude an item instead, add \`<path>: <reason>\` to ${relative(process.cwd(), join(base, WITHOUT_DRILL))}.`,
    );
}

const describe = ({ kind, path, bytes, status, note }: AccountedItem): string =>
  `  ${formatRoughly(bytes).padStart(8)}  ${path} (${[kind, status === 'unreadable' && "can't be read", note].filter(Boolean).join(', ')})`;
