// Words that released versions have stored as identifiers: in journals, ledgers, drill files and accepted losses. They never change, and no
// other file compares a sentence. What people read is written where it is said.
import type { CheckKind } from '../model/check-kinds.ts';

/** What checks were called before they had a kind; `*` is the subject. The ledger still calls them so, and so findings keep their history. */
const NAMES: Readonly<Partial<Record<CheckKind, string>>> = {
  'backup-recent': 'the backup is recent',
  'files-arrived': '*: all that the backup lists has arrived',
  'dump-loaded': '*: the dump is loaded',
  'dump-without-warning': '*: the dump loads without a warning',
  'tool-restored': '*: its own tool has restored the backup',
  'something-expected': 'the stack can be used',
  'part-arrived': "*: tonight's part has arrived",
  'whole-in-time': 'a whole restore would meet the RTO',
  'database-has-rows': '*: the database has rows',
  'store-has-data': '*: what its tool has restored is counted',
  'tar-in-place': '*: the files are where the application looks',
  'file-access': 'the services can use their files',
  'places-have-data': 'each place has its data',
  'links-lead-to-data': '*: its symbolic links lead to data',
  'backup-all-used': 'all that the backup has is restored',
  'replicas-have-data': '*: each replica has its data',
  'places-have-entries': 'every place with data has an entry in `restore`',
  'needs-data': 'the expectations need the data',
  'services-asked': 'services with restored data were asked',
  'has-all': '*: has all that the backups before had',
  'runbook-works': '*: no line fails',
  'swarm-of-file': 'the swarm is that of its file',
  'files-whole': 'files are what they claim to be',
  'rows-find-files': 'rows find their files',
  'folders-in-use': 'the backup has the folders that are in use',
  'services-run': 'services run',
  'application-answers': 'the application answers',
  'files-survive': 'no file with secrets is only on this machine',
  'vault-isolated': 'vault isolated from the swarm',
};

/** What only the checks of a user's expectations left open. Their name was their subject. */
export const OF_EXPECTATION = 'anything that the expectation does not ask';

/** A check as any version has stored it. */
export interface StoredCheck {
  readonly name: string;
  readonly doesNotProve: string;
  readonly kind?: string | undefined;
  readonly subject?: string | undefined;
}

export interface CheckIdentity {
  /** Undefined for a check that its name identifies: a drill's own, and those of `checks`. */
  readonly kind: CheckKind | undefined;
  readonly subject: string | undefined;
}

export function identifyCheck({ name, doesNotProve, kind, subject }: StoredCheck): CheckIdentity {
  if (kind !== undefined) return { kind: kind as CheckKind, subject };
  if (doesNotProve === OF_EXPECTATION) return { kind: 'expectation', subject: name };
  for (const [known, released] of Object.entries(NAMES) as [CheckKind, string][]) {
    if (name === released) return { kind: known, subject: undefined };
    const ending = released.slice(1);
    if (released.startsWith('*') && name.endsWith(ending))
      return { kind: known, subject: name.slice(0, -ending.length) };
  }
  return { kind: undefined, subject: undefined };
}

export const isExpectation = (check: StoredCheck): boolean => identifyCheck(check).kind === 'expectation';

/** Returns what the ledger calls a check, however it is worded today. */
export function nameInLedger(check: StoredCheck): string {
  const { kind, subject = '' } = identifyCheck(check);
  if (kind === 'expectation') return subject;
  return (kind && NAMES[kind]?.replace('*', () => subject)) ?? check.name;
}

/** The name under which a backup that is gone was accepted. */
export const nameOfGoneBackup = (backup: string, takenAt: string): string =>
  `the newest backup is older than ${backup} of ${takenAt.slice(0, 16).replace('T', ' ')} UTC, which came back before`;

/** The flaw of a volume whose files lost a part of their contents. */
export const SMALLER = 'smaller files';

/** The reason that `init` writes by itself: it is nobody's consent. */
export const NOTHING_IN_BACKUP = 'the backup has nothing in it';

/** With this begins the reason why a run was removed whose request was wrong. */
export const NOTHING_STARTED = 'nothing was started: ';

// The steps that a report adds to those of its journal. `verify` builds them again, and views know them by these words.
export const BETWEEN_STEPS = 'between steps';
export const OWN_CODE = "the drill's own code";
export const nameOfGroup = ({ length }: readonly unknown[]): string => `${length} parallel steps`;
export const UNFINISHED = 'not finished when the journal ended';
