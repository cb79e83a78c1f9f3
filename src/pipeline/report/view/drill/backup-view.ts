// Which backup a drill restored, for the first screen, the terminal and the auditor's page.
import type { BackupSource } from '../../../../model/artifact.ts';
import { redactPasswords } from '../../../../support/redaction/passwords.ts';
import { restoredNothing } from '../../job-failure.ts';
import type { Report } from '../../schema.ts';
import { formatMinute } from '../format.ts';

/** Returns the backups that existed before the drill, the newest first; none if the drill made its own. */
export function listSources({ stored, artifacts, startedAt, job }: Report): BackupSource[] {
  if (job) return [];
  const read = artifacts
    .filter(({ createdAt }) => stored ?? createdAt < startedAt)
    .map(({ method, recoveryPoint, createdAt }) => ({
      repository: method,
      ...(recoveryPoint !== undefined && { id: recoveryPoint }),
      takenAt: createdAt,
    }));
  const all = (stored?.sources ?? read).toSorted((a, b) => b.takenAt.localeCompare(a.takenAt));
  return [...Map.groupBy(all, ({ repository, id }) => `${repository}\n${id}`).values()].flatMap(([newest]) =>
    newest ? { ...newest, repository: nameRepository(newest.repository) } : [],
  );
}

/** `swarm file` is the stored name of that method in report.json. */
const nameRepository = (repository: string): string =>
  repository === 'swarm file' ? 'swarm state backup' : withoutAccount(repository);

/** The user name in a URL may be an access key. */
const withoutAccount = (address: string): string =>
  redactPasswords(address).replace(/(?<!ssh|sftp):\/\/[^/\s]*@/, '://');

/** Returns `snapshot 1a2b3c4d of 2026-12-20 02:34 UTC, in restic repository /srv/restic`. */
export const describeSource = ({ repository, id = 'backup', takenAt }: BackupSource): string =>
  `${id} of ${formatMinute(takenAt)}, in ${repository}`;

/** For a drill without a source. */
export function describeOwnBackup(report: Report): { value: string; note: string } {
  const { stored, job, artifacts } = report;
  if (stored) return { value: 'None was restored', note: 'the drill stopped before the restore' };
  if (restoredNothing(report))
    return { value: 'None was restored', note: 'this drill read nothing from the backup' };
  if (job) return { value: 'Made by your backup job', note: 'in this drill, from fixtures' };
  const methods = [...new Set(artifacts.map(({ method }) => method))];
  return methods.length === 0
    ? { value: 'None', note: 'this drill recorded no backup' }
    : {
        value: 'Made in this drill',
        note: `from fixtures (${methods.length === 1 ? 'method' : 'methods'}: ${methods.join('; ')})`,
      };
}
