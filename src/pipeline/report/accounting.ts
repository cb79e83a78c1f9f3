// Reads what a run has recorded about the contents of its backups.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Accounting, ACCOUNTING_FILE } from '../../model/accounting.ts';
import { parseLoosely } from '../../support/parse-loosely.ts';

/** Returns undefined for a run without this file, and for a damaged file, which `verify` names. */
export function readAccounting(runDir: string): Accounting | undefined {
  const file = join(runDir, ACCOUNTING_FILE);
  return existsSync(file) ? Accounting.safeParse(parseLoosely(readFileSync(file, 'utf8'))).data : undefined;
}
