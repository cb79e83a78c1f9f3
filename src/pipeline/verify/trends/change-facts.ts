// Selects the changes that the report of a service or volume lists, and puts them in order.
import {
  type Change,
  type ChangeFact,
  type Contents,
  isCountedAlike,
  type Numbers,
} from '../../../model/contents.ts';
import type { Finding } from '../../../model/finding.ts';
import { findingOfChange, folderIn } from './change-finding.ts';
import type { Compared } from './compared.ts';
import { storedName } from './directory-names.ts';
import { OLDER_BACKUPS } from './retention.ts';
import { BECAUSE } from './wording/because.ts';
import { describeNewFiles, describeNewRows, found } from './wording/changes.ts';

/** Sentences that are kept of one service or volume. */
const MOST = 50;

export interface ListedChange extends Omit<ChangeFact, 'text'> {
  readonly finding: Finding;
}

/**
 * Returns the losses, then what is explained, then what grew, the largest first. A doubt has an `accept` command, but not `isLoss`.
 * @param accept returns the command that accepts a loss of this name
 */
export function describeChanges(
  { of, now, before, accepted }: Compared,
  changes: readonly Change[],
  accept: (name: string) => string,
): ListedChange[] {
  const last = before.findLast((one) => isCountedAlike(one, now)) ?? before.at(-1) ?? now;
  const described = changes
    .filter((change) => change.isLoss || !isGenerated(change))
    .map((change) => ({
      finding: findingOfChange(of, change, now),
      isLoss: change.isLoss && !change.isDoubt,
      ...(change.kind === 'flaws' && change.name === OLDER_BACKUPS && { isOfRepository: true as const }),
      // A bare name would accept the losses of that name in all databases and volumes.
      ...(change.isLoss && { accept: accept(`${of}/${storedName({ of, kind: change.kind }, change.name)}`) }),
    }));
  const reasons = accepted.filter((one) => one.of === of && one.takenAt === now.takenAt);
  const explained = reasons
    .filter(({ kind }) => kind === 'flaws' || kind === 'definitions')
    .map((one) => ({ ...one, since: last.takenAt, because: BECAUSE.accepted(one.because) }))
    .map((one) => ({ finding: findingOfChange(of, one, now), isLoss: false }));
  const known = new Set(changes.map(({ kind, name }) => `${kind} ${name}`));
  const grown = (['tables', 'folders', 'objects'] as const)
    .flatMap((kind) => differing(last.amounts[kind], now.amounts[kind]).map((one) => ({ kind, ...one })))
    .filter(({ kind, name }) => !known.has(`${kind} ${name}`) && !isGenerated({ kind, name }))
    .sort((a, b) => Math.abs(b.grown) - Math.abs(a.grown))
    .map((one) => {
      const reason = reasons.find(({ kind, name }) => kind === one.kind && name === one.name)?.because;
      const because = reason === undefined ? {} : { because: BECAUSE.accepted(reason) };
      return {
        finding: findingOfChange(of, { ...one, ...because, since: last.takenAt }, now),
        isLoss: false,
      };
    });
  return [...described, ...explained, ...describeGenerated(of, last, now), ...grown].slice(0, MOST);
}

/** A directory that is named by a UUID, a ULID or a hash. Such directories come and go, and their names tell a reader nothing. */
const isGenerated = ({ kind, name }: Pick<Change, 'kind' | 'name'>): boolean =>
  (kind === 'folders' || kind === 'bytes') && /^(?:[\da-f-]{24,}|[\dA-Z]{24,})(?:\.|$)/.test(name);

function describeGenerated(subject: string, last: Contents, now: Contents): ListedChange[] {
  const all = differing(last.amounts.folders, now.amounts.folders).filter(({ name }) =>
    isGenerated({ kind: 'folders', name }),
  );
  const finding = found('generated-folders-changed', {
    subject,
    folders: all.length,
    added: all.filter(({ before }) => before === null).length,
    gone: all.filter((one) => one.now === 0).length,
    earlierDate: last.takenAt.slice(0, 10),
  });
  return all.length === 0 ? [] : [{ finding, isLoss: false }];
}

/** Returns nothing if one of the backups was not counted. */
function differing(before: Numbers | undefined, now: Numbers | undefined) {
  if (!before || !now) return [];
  const names = [...new Set([...Object.keys(before), ...Object.keys(now)])];
  return names
    .map((name) => ({ name, before: before[name] ?? null, now: now[name] ?? 0 }))
    .filter((one) => one.before !== one.now)
    .map((one) => ({ ...one, grown: one.now - (one.before ?? 0) }));
}

/** What the newer backup has more than the older one: `412 rows of table orders`. */
export const describeNewer = (older: Contents, newer: Contents): string[] =>
  (['tables', 'folders'] as const).flatMap((kind) =>
    differing(older.amounts[kind], newer.amounts[kind])
      .filter(({ grown }) => grown > 0)
      .sort((a, b) => b.grown - a.grown)
      .map(({ name, grown }) =>
        kind === 'tables'
          ? describeNewRows(grown, name, newer.words)
          : describeNewFiles(grown, folderIn(name)),
      ),
  );
