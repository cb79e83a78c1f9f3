// Finds the ledger for read-only commands: next to the reports, or on a CI branch. A branch is not merged
// with the local ledger.
interface LedgerOptions {
  readonly reports: string;
  readonly ledgerBranch?: string;
}

/** @returns a directory with the ledger, which may be temporary @throws DrillError as `readExisting` */
export async function findLedger({ reports, ledgerBranch: branch }: LedgerOptions) {
  if (branch === undefined) return { reports, [Symbol.asyncDispose]: async () => undefined };
  const { readExisting } = await import('../../records/nights/ci/branch.ts');
  const stored = await readExisting({ branch, repository: process.cwd() });
  return { reports: stored.directory, [Symbol.asyncDispose]: () => stored[Symbol.asyncDispose]() };
}
