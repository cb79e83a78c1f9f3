// Finds for each needed file a copy that survives this machine, and compares the two.
import { buffer } from 'node:stream/consumers';
import { openDecrypted } from '../../../sources/archives/decrypt.ts';
import { resolvePath } from '../../../sources/tool.ts';
import { reasonOf, usage } from '../../../support/errors.ts';
import { once } from '../../../support/once.ts';
import { readValue } from '../../deploy/externals.ts';
import type { NamedCopy } from '../../../project/drill-file/definition.ts';
import { findItem, type FindOptions, type StoredTarget } from '../find-stored.ts';
import { storesIn } from '../origins/in-backup.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { type Candidate, findAreas, findCandidates, LARGEST_COPY } from './in-backup.ts';
import { findCiSecret, readFromGit } from './in-project.ts';
import type { DrillWithFiles, NeededFile } from './needed-files.ts';
import { differingVariables, isSameText, secretVariablesIn } from './variables.ts';

/** With neither of these, the copy is where `copies` in the drill file says. */
export interface Where {
  readonly isInGit?: true;
  readonly backupPath?: string;
}

export type Copy =
  | { readonly is: 'same'; readonly where: Where }
  /** Somebody says that it is in a CI secret, or else where `copies` says. */
  | { readonly is: 'stated'; readonly ciSecret?: string }
  /** `variables` is empty unless the file has variables. */
  | { readonly is: 'other'; readonly where: Where; readonly variables: readonly string[] }
  | MissingCopy;

/** It has at most one reason. */
interface MissingCopy {
  readonly is: 'missing';
  readonly error?: string;
  /** The secret variables that differ in git; empty for a file without variables. */
  readonly outdatedInGit?: readonly string[];
  /** What `copies` names: a file above the limit, or else a directory. */
  readonly named?: { readonly backupPath: string; readonly limitBytes?: number };
}

export type FileWithCopy = Pick<NeededFile, 'name' | 'hasSecrets'> & { readonly copy: Copy };

/** Whether the data could be of no use without this machine. */
export const isLost = ({ hasSecrets, copy }: FileWithCopy): boolean => hasSecrets && copy.is === 'missing';

interface CopySearch extends DrillWithFiles {
  readonly stored: readonly StoredTarget[];
  readonly options: FindOptions;
}

/** Never fails: a copy that can't be read is missing, with the reason. */
export function findCopies(files: readonly NeededFile[], search: CopySearch): Promise<FileWithCopy[]> {
  const areas = once(() => findAreas(search.stored));
  const find = async (file: NeededFile): Promise<Copy> => {
    const named = namedCopyOf(file, search);
    if (named !== undefined) return lookAtNamed(file, named, search);
    const inGit = await lookInGit(file).catch(asMissing);
    if (inGit.is === 'same') return inGit;
    const secret = await findCiSecret(file, search.base);
    if (secret !== undefined) return { is: 'stated', ciSecret: secret };
    return (await pickCandidate(file, findCandidates(file, await areas(), search.stored))) ?? inGit;
  };
  return Promise.all(
    files.map(async (file) => ({
      name: file.name,
      hasSecrets: file.hasSecrets,
      copy: await find(file).catch(asMissing),
    })),
  );
}

const asMissing = (error: unknown): Copy => ({ is: 'missing', error: reasonOf(error) });

function compare({ kind, content }: NeededFile, copy: Buffer, where: Where): Copy {
  const variables = kind === 'variables' ? differingVariables(content, copy) : [];
  const isSame = kind === 'variables' ? variables.length === 0 : isSameText(content, copy);
  return isSame ? { is: 'same', where } : { is: 'other', where, variables };
}

/** People commit a file with placeholders, and fill in the passwords on the server. */
async function lookInGit(file: NeededFile): Promise<Copy> {
  const committed = await readFromGit(file);
  if (!committed) return { is: 'missing' };
  const copy = compare(file, committed, { isInGit: true });
  if (copy.is !== 'other' || !file.hasSecrets) return copy;
  if (file.kind !== 'variables') return { is: 'missing', outdatedInGit: [] };
  const secrets = secretVariablesIn(file.content).filter((name) => copy.variables.includes(name));
  return secrets.length === 0 ? copy : { is: 'missing', outdatedInGit: secrets };
}

async function pickCandidate(
  file: NeededFile,
  candidates: AsyncIterable<Candidate>,
): Promise<Copy | undefined> {
  for await (const { path, isSure, read } of candidates) {
    const copy = compare(file, await read(), { backupPath: path });
    if (isSure || copy.is === 'same') return copy;
  }
  return undefined;
}

/** A sentence may be about a whole folder. */
function namedCopyOf({ path }: NeededFile, { drill, base }: CopySearch): NamedCopy | undefined {
  const all = Object.entries(drill.copies ?? {}).map(([name, copy]) => ({
    of: resolvePath(base, name),
    copy,
  }));
  const named =
    all.find(({ of }) => of === path) ??
    all.find(({ of, copy }) => typeof copy === 'string' && isWithin(path, of));
  return named?.copy;
}

async function lookAtNamed(
  file: NeededFile,
  named: NamedCopy,
  { drill, targets, base, options }: CopySearch,
): Promise<Copy> {
  if (typeof named === 'string') return { is: 'stated' };
  if (!('backup' in named)) return compare(file, await readValue('copies', named, base), {});
  const from = named.from ?? storesIn(drill, targets, true)[0];
  if (!from) throw usage('the drill has no backup source in `from`', 'Add `from`.');
  // A key stays the same for years.
  const item = await findItem(from, named.backup, { ...options, rpo: undefined });
  const backupPath = item.path;
  if (item.kind !== 'file') return { is: 'missing', named: { backupPath } };
  if (item.bytes > LARGEST_COPY) return { is: 'missing', named: { backupPath, limitBytes: LARGEST_COPY } };
  return compare(file, await buffer(await openDecrypted(item)), { backupPath });
}
