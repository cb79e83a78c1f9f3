// What the drills of a run compare tonight's backups with, as the ledger records it at the start and at the end.
import { contentsFile, readContents } from '../../pipeline/verify/trends/remembered.ts';
import { sha256 } from '../../support/sha256.ts';
import { canonicalJson } from './format/json.ts';

/** Of what each list says, in whatever order its fields are. A drill without one, or with a damaged one, is left out. */
export async function digestOfLists(
  reports: string,
  drills: readonly { readonly name: string }[],
): Promise<Record<string, string>> {
  const digests: Record<string, string> = {};
  for (const { name } of drills) {
    const list = await readContents(contentsFile(reports, name));
    if (Object.keys(list).length > 0) digests[name] = sha256(canonicalJson(list));
  }
  return digests;
}
