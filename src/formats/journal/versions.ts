// The versions of the journal that this program reads.
import type { JournalEvent } from '../../drill/events.ts';
import { selectEvents } from './reader.ts';
import { usage } from '../../support/errors.ts';

/** Of every journal that this program writes. README.md says which changes need a new version. */
export const JOURNAL_VERSION = 4;

const READABLE: readonly number[] = [3, JOURNAL_VERSION];

/** E.g. `3 and 4`. */
export const READABLE_VERSIONS = READABLE.join(' and ');

/** Returns the version of a journal that this program can't read: it names phases and fields differently. */
export function findUnreadableVersion(events: readonly JournalEvent[]): number | undefined {
  const version = selectEvents(events, 'plan')[0]?.journal ?? JOURNAL_VERSION;
  return READABLE.includes(version) ? undefined : version;
}

/** @throws DrillError `usage` for a journal of such a version */
export function requireReadableVersion(events: readonly JournalEvent[], file: string): void {
  const version = findUnreadableVersion(events);
  if (version === undefined) return;
  throw usage(
    `${file}: the journal is in format ${version}, but this swarm-drill reads only formats ${READABLE_VERSIONS}`,
    version > JOURNAL_VERSION
      ? 'A newer swarm-drill wrote this journal. Upgrade swarm-drill, and repeat this command.'
      : 'An older swarm-drill wrote this journal. Rebuild the report with that older release, or run the drill again.',
  );
}
