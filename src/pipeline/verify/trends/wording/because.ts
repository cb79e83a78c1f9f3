// What stands in brackets after a change: its reason, its likely cause, or more detail about a loss.
import { count } from '../../../../support/count.ts';

export const BECAUSE = {
  accepted: (reason: string): string => `accepted: ${reason}`,
  reported: 'see the comparison with production',
  otherServer: 'the drill rehearses new images',
  backupsDisappeared: (gone: number, oldestAt: string): string =>
    `${gone} disappeared; the oldest backup is now from ${oldestAt.slice(0, 10)}`,

  // These are likely causes of a loss. They make it a doubt.
  mayBeMigration: 'perhaps a migration: an image or the schema changed at the same time',
  varies: 'its number varies, but it has not been refilled after such a fall',
  shortHistory: (backups: number): string =>
    `it was counted in only ${count(backups, 'earlier backup')}, too few to show whether that is usual`,
  mayBeEdits: 'too few earlier backups show whether that is usual',
  growsFast: 'perhaps a clean-up job: it grows like a log',
  wentTogether: 'perhaps a deletion: about as many rows went as files',
  stillOpen: 'an earlier drill could not decide this either',
  lostInProduction: 'production has lost it too',
  notEmptyInProduction: 'production had rows when it was counted',
  unconfirmedEstimate: "production's number is an estimate, and no earlier backup confirms the lower count",
  namedLikeQueue: 'its name suggests a queue or a cache',

  // Production's numbers show these.
  asMany: 'production has as many',
  dropped: 'production has dropped it',
  stillInProduction: 'production still has it',
  changed: 'production has changed it',
  deleted: 'production has deleted it',
  notRewritten: 'a backup does not rewrite it',
  filesReplaced: 'production has deleted or replaced files',
  sizesCompared: "the sizes are compared with production's",
  countsCompared: "the counts are compared with production's",

  // These explain why a backup has less than production.
  estimated: "production's number is an estimate",
  drains: 'it drains like a queue or a cache',
  writtenBetween: 'production changed between the count and the backup',
} as const;
