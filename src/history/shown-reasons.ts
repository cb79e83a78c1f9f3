// What to show in place of reasons that an older release has put into a ledger which can't be changed. Else the page of all runs, the status and
// messages would repeat their passwords and rows each night.
import { join } from 'node:path';
import { parseLoosely } from '../support/parse-loosely.ts';
import { sha256 } from '../support/sha256.ts';
import { writeAtomically } from '../support/write-file.ts';
import { readIfThere } from './ledger.ts';

/** Next to the ledger. It has each reason by the SHA-256 of the one in the ledger. */
const FILE = 'shown-reasons.json';

const read = async (reports: string): Promise<Readonly<Record<string, unknown>>> => ({
  ...(parseLoosely(String((await readIfThere(join(reports, FILE))) ?? '{}')) as object | undefined),
});

/** Returns what is shown of a reason of the ledger. */
export async function readShownReasons(reports: string): Promise<(reason: string) => string> {
  const reasons = await read(reports);
  if (Object.keys(reasons).length === 0) return (reason) => reason;
  return (reason) => {
    const shown = reasons[sha256(reason)];
    return typeof shown === 'string' ? shown : reason;
  };
}

/** @param shown by the reason in the ledger */
export async function addShownReasons(reports: string, shown: ReadonlyMap<string, string>): Promise<void> {
  if (shown.size === 0) return;
  const added = Object.fromEntries([...shown].map(([reason, now]) => [sha256(reason), now]));
  await writeAtomically(
    join(reports, FILE),
    `${JSON.stringify({ ...(await read(reports)), ...added }, null, 2)}\n`,
  );
}
