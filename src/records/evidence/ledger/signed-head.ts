// The signed head of the ledger: how many entries it had, and the hash of the last one. With it, entries that were cut off are noticed.
import { join } from 'node:path';
import { DrillError } from '../../../support/errors.ts';
import { parseFile } from '../../../support/parse-file.ts';
import { sha256 } from '../../../support/sha256.ts';
import { writeAtomically } from '../../../support/write-file.ts';
import { renderBundle, signPayload } from '../format/bundle.ts';
import { LEDGER_FILE, LEDGER_HEAD_FILE } from '../format/files.ts';
import { canonicalJson } from '../format/json.ts';
import type { SigningKey } from '../format/keys.ts';
import { type Head, LEDGER_HEAD, parseHead } from '../format/ledger.ts';
import { parseLedger, readIfThere, readLedgerText } from '../../history/ledger.ts';

export async function writeSignedHead(directory: string, head: Head, key: SigningKey): Promise<void> {
  const signed = signPayload(canonicalJson(head), LEDGER_HEAD, key);
  await writeAtomically(join(directory, LEDGER_HEAD_FILE), renderBundle(signed));
}

/**
 * Requires that a ledger still has the entries that its head was signed for: the next signature would hide that some were cut off. The
 * signature is not verified: `swarm-drill verify` does that.
 * @param known text of the ledger in `directory`, if it was read already
 * @throws DrillError `ledger-changed`
 */
export async function requireSignedEntries(directory: string, known?: string): Promise<void> {
  // Read before the ledger, which a run may continue at this moment.
  const file = join(directory, LEDGER_HEAD_FILE);
  const bundle = await readIfThere(file);
  const head = bundle && parseFile(file, () => parseHead(bundle));
  const text = known ?? (await readLedgerText(directory));
  if (head) {
    const line = text.split('\n')[head.entries - 1];
    const got = line ? sha256(line) : undefined;
    if (got !== head.head)
      throw changed(
        directory,
        got === undefined
          ? `it ends at entry ${parseLedger(text).lines}, but its signature file ${LEDGER_HEAD_FILE} says that it ended at entry ${head.entries}`
          : `entry ${head.entries} does not match the signature file ${LEDGER_HEAD_FILE} (expected the hash ${head.head}, got ${got})`,
      );
  } else if (parseLedger(text).entries.some((entry) => 'verdict' in entry && entry.key !== null))
    throw changed(directory, `it has signed runs, but its signature file ${LEDGER_HEAD_FILE} is missing`);
}

const changed = (directory: string, what: string): DrillError =>
  new DrillError(`the ledger ${join(directory, LEDGER_FILE)} was truncated or modified: ${what}`, {
    code: 'ledger-changed',
    blame: 'finding',
    hint: `Copy ${LEDGER_FILE} and ${LEDGER_HEAD_FILE} to a safe place, to investigate later. Then replace both with intact copies, for example from a backup. If you have none, rename the reports directory: the next run starts a new ledger.`,
  });
