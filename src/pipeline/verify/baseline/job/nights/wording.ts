// The words for a job that works only once, or loses its backups on a bad night.
import { defineFindings } from '../../../../../model/finding.ts';
import { listNames } from '../../compare/wording.ts';

const few = (names: readonly string[]): string =>
  listNames({ names: names.slice(0, 3), total: names.length });

const ONE_NIGHT = 'If the job cannot run twice in the lab, add `nights: 1` to the drill file';
const SAFE_WRITING =
  'Stop the job at the first error (`set -eu -o pipefail`), write each backup under a new name, and delete old backups only after the new one is complete';

export const found = defineFindings({
  'second-night-failed': ({ error }: { error: string }) => ({
    text: `the backup job works only once: on its second night, ${error}`,
    advice:
      'Let the job cope with what its earlier runs have left: give each backup the date in its name, or replace the old file',
  }),
  'second-night-lost-backup': ({ error }: { error: string }) => ({
    text: `the second run of the backup job left no usable backup, although the first one did: ${error}`,
    advice: "Check the job's retention rule, and what it does if a backup already exists",
  }),
  'first-night-only': ({ subject }: { subject: string }) => ({
    text: `the backup job works only once: after its second night, the newest backup of ${subject} still has the data of the first night`,
    advice:
      'Check that the job replaces an existing file (`gzip -f`), that it stops at an error (`set -e`), and that its retention rule keeps the newest backup of each part. If it is meant to skip most days, add `nights: 1` to the drill file',
  }),
  'changes-not-backed-up': ({ subject, lacks }: { subject: string; lacks: 'new' | 'changed' }) => ({
    text: `the backup job skips ${lacks} files: the second night's backup of ${subject} lacks a ${lacks} marker`,
    advice: 'Remove options such as `--ignore-existing`, `--existing` or `cp -n` from the job',
  }),
  'removed-data-returns': ({ subjects }: { subjects: readonly string[] }) => ({
    text: `data that was deleted between the two nights is restored with ${few(subjects)}`,
    advice: 'If deleted data must stay deleted, let the job write each backup to a new directory',
  }),
  'second-night-not-seen': ({ subjects }: { subjects: readonly string[] }) => ({
    text: `the job leaves out the markers of ${few(subjects)}, so the drill cannot see whether its second night saved changed data`,
    advice: 'Let the job save the whole directory with its hidden files, or the whole database',
  }),
  'not-written-again': ({ subject, path }: { subject: string; path: string }) => ({
    text: `the second run of the backup job did not write ${path} again, and no marker shows whether ${subject} would get a new backup after a change`,
    advice:
      'Check that the job replaces an existing file. If it skips unchanged data on purpose, add `nights: 1` to the drill file',
  }),
  'not-aged': ({ unaged, error }: { unaged: readonly string[]; error: string }) => ({
    text: `the lab could not age ${few(unaged)}, so the job may have taken two nights for one: ${error}`,
    advice: ONE_NIGHT,
  }),
  'increment-not-applied': ({ error }: { error: string }) => ({
    text: `the second night's backup is an increment, which swarm-drill cannot apply: ${error}`,
    advice: 'Restore it with a `runbook`, or add `nights: 1` to the drill file to test only the full backup',
  }),
  'one-night-only': () =>
    'the job ran only once (`nights: 1`), so the drill did not test that it works again',

  'backup-on-lost-node': ({ address, place }: { address: string; place: string }) => ({
    text: `the failure destroys the backup too: the job writes to ${address}, which is ${place}`,
    advice:
      'Let the job write to another machine. If something else copies the backup away, name it in the drill file: `copied-away: <what, and where to>`',
  }),
  'storage-assumed-to-survive': ({ addresses, reason }: { addresses: readonly string[]; reason?: string }) =>
    `the drill assumes that ${few(addresses)} ${addresses.length > 1 ? 'survive' : 'survives'} the loss of the machine${reason === undefined ? ', as a network share does' : `, because the drill file says: ${reason}`}`,

  'failure-hidden': ({ servers, error }: { servers: readonly string[]; error: string }) => ({
    text: `the backup job exited with code 0 although ${few(servers)} refused its connections, so nobody would notice the bad backup: ${error}`,
    advice: SAFE_WRITING,
  }),
  'failed-job-lost-backup': ({ subject, path }: { subject: string; path: string }) => ({
    text: `the failed backup job overwrote or deleted the last good backup of ${subject} (${path})`,
    advice: SAFE_WRITING,
  }),
  'job-needs-no-connection': ({ servers }: { servers: readonly string[] }) =>
    `this failure does not apply: the job made a complete backup although ${few(servers)} refused connections`,
  'loop-has-no-exit-code': ({ services }: { services: readonly string[] }) =>
    `the loop in ${few(services)} has no exit code, so the drill did not test whether anybody learns of a failed backup`,
  'no-earlier-backup': ({ subject, path }: { subject: string; path: string }) => ({
    text: `the backup job keeps no earlier backup of ${subject}: each run overwrites or deletes the one before (${path}), so damage that is noticed late can't be repaired`,
    advice:
      'Keep several backups: put the date in their names, or use `rsync --link-dest`, restic or borg. If the storage keeps versions itself, add `{ name: noticed-late, skip: <reason> }` to `disaster`',
  }),
  'only-older-backup': ({ subject, path }: { subject: string; path: string }) => ({
    text: `the backup job deleted the last good backup of ${subject} (${path}) after one day and kept only an older one, so damage that is noticed late loses all changes since that older backup`,
    advice:
      'Keep the backups of the last days too, as with `--keep-daily 7`. If you accept that loss, add `{ name: noticed-late, skip: <reason> }` to `disaster`',
  }),
  'earlier-backup-in-pieces': ({ subject, path }: { subject: string; path: string }) => ({
    text: `the storage still has files of the last good backup of ${subject}, but swarm-drill cannot put ${path} together from them`,
    advice: 'Test that restore by hand, and add `{ name: noticed-late, skip: <reason> }` to `disaster`',
  }),
});
