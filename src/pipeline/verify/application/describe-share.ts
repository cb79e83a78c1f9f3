// Says how many files of a kind a finding is about.
import { singularOf } from '../../../support/count.ts';

/** Returns `3 of 70 pictures`, or `the only picture`. @param plural the kind of file */
export const describeShare = (some: number, all: number, plural: string): string =>
  all === 1 ? `the only ${singularOf(plural)}` : `${some} of ${all} ${plural}`;
