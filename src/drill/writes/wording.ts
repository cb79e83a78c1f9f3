// The words of the checks of acknowledged writes.
import { defineFindings } from '../../model/finding.ts';

type Write = { id: string };

export const found = defineFindings({
  'acknowledged-write-missing': ({ id }: Write) => `${id}: was acknowledged and is missing`,
  'write-after-backup-present': ({ id }: Write) =>
    `${id}: was written after the backup and is present, so the data did not come from the backup`,
  'write-after-backup-missing': ({ id }: Write) => `${id}: is missing`,
});

export const DOES_NOT_PROVE = {
  acknowledged: 'what became of writes that were never acknowledged: they may be there or not',
  earlySentinel: 'that all other data is present: the data checks do',
  lateSentinel: 'the exact recovery point: see RPA',
} as const;
