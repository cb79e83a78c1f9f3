// The settings that limit what a drill can detect, for the recorded plan. They are the same in every checkout.
import type { Conditions } from '../../drill/conditions.ts';
import { shown } from '../../support/redaction/shown-text.ts';
import { digestKeyId, keyedDigest } from '../../support/keyed-digest.ts';
import { redactPasswords } from '../../support/redaction/passwords.ts';
import { sha256 } from '../../support/sha256.ts';
import type { BackupDrill, RestoreEntry } from '../../project/drill-file/definition.ts';
import { sourcesOf } from './machine-needs.ts';

/**
 * Keyed digests are getters, because a run chooses their key after it has loaded its drills.
 * @param drill as it is written
 */
export function scopeOf(drill: BackupDrill): NonNullable<Conditions['scope']> {
  const entries = Object.entries(drill.restore).map(
    ([name, entry]) => [redactPasswords(name), entry] as const,
  );
  const sources = [...new Set(sourcesOf(drill).map((one) => JSON.stringify(one)))].sort().join('\n');
  // A `fetch` command, or an address with a user or options, may contain a password. A plain hash would allow
  // guessing it.
  const isKeyed = /"fetch":|[@=?]/.test(sources);
  return {
    get stores() {
      return isKeyed ? keyedDigest(sources) : sha256(sources);
    },
    get digestKey() {
      return isKeyed ? digestKeyId() : undefined;
    },
    leftOut: Object.keys(drill['leave-out'] ?? {}).sort(),
    restores: Object.fromEntries(
      entries
        .filter(([, entry]) => !('empty' in entry || 'project' in entry))
        .map(([name, entry]) => [name, digestOfPath(entry)]),
    ),
    get excuses() {
      return [
        ...entries.flatMap(([name, entry]) => [
          ...('empty' in entry ? [`${name} may be empty`] : []),
          ...('read-only' in entry && entry['read-only'] ? [`${name} need not be writable`] : []),
        ]),
        ...Object.keys(drill.unused ?? {}).map((pattern) => `${pattern} need not be restored`),
        ...(drill.manifest === false ? ['the backup need not match a manifest'] : []),
        ...Object.entries(drill.copies ?? {}).flatMap(([name, copy]) =>
          typeof copy === 'string' ? `${name} need not be in the backup` : [],
        ),
        ...[drill.runbook?.['may-fail'] ?? []]
          .flat()
          .map((text) => `lines with ${shown('command', text)} may fail`),
      ].sort();
    },
  };
}

/** In every kind of restore target, the first field is the path in the backup. */
const digestOfPath = (entry: RestoreEntry): string =>
  sha256(JSON.stringify(Object.values(entry)[0])).slice(0, 16);
