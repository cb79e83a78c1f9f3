// What stands in brackets after a change: its ordinary reason, or more detail about a loss.

export const BECAUSE = {
  accepted: (reason: string): string => `accepted: ${reason}`,
  reported: 'see the comparison with production',
  backupsDisappeared: (gone: number, oldestAt: string): string =>
    `${gone} disappeared; the oldest backup is now from ${oldestAt.slice(0, 10)}`,

  // Earlier backups suggest these.
  migrated: (table: string): string => `${table} has grown`,
  newDefinitions: 'there are new definitions',
  newRelease: 'there is a new release',
  archived: 'older folders went the same way',
  filesWentWithRows: (tables: readonly string[]): string =>
    `the files went with their rows in ${tables.join(', ')}`,
  rowsWentWithFiles: (volume: string): string => `the rows went with their files in ${volume}`,

  // Production's numbers show these.
  asMany: 'production has as many',
  lostInProduction: 'production has lost them too, although their number normally grows',
  dropped: 'production has dropped it',
  droppedTable: (table: string): string => `production has dropped ${table}`,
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
