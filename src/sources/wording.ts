// The words for what dates a backup, and for what speaks against its date. Reports show these doubts with the check of the backup's age.
import type { Evidence } from './store.ts';

export const formatDate = (time: Date | number): string =>
  `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;

export const DUMP_HEADER = 'the dump itself';

export const DATE_IN_NAME = 'its name';

/** Of a folder without a date: nobody may have changed anything since, though it is copied each night. */
export const NEWEST_FILE = 'its newest file';

/** The last evidence: copying a file may change it. */
export const FILE_TIME = 'its modification time';

export const LAST_NEW_COPY = 'the last snapshot with a new copy of it';

export const nameTimeOf = (directory: string): string => `the time of ${directory}`;

export const nameBoth = (best: string, finer: string): string => `${best} and ${finer}`;

type Dating = Pick<Evidence, 'by' | 'at'>;

const describeDating = ({ by, at }: Dating): string => `${by} says ${formatDate(at)}`;

export const describeFuture = (one: Dating): string => `${describeDating(one)}, which is in the future`;

export const describeConflict = (chosen: Dating, other: Dating): string =>
  `${describeDating(chosen)}, but ${describeDating(other)}`;

/** @param datedIn the directory whose date it gets */
export const describeAssumedCopy = (path: string, changedAt: Date, datedIn: string | undefined): string =>
  `${path} is unchanged since ${formatDate(changedAt)}, and is assumed to be copied with ${datedIn}`;
