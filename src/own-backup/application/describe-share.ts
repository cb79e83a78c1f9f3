// Says how many files of a kind a finding is about.

/** Returns `3 of 70 pictures`, or `the only picture`. @param plural the kind of file */
export const describeShare = (some: number, all: number, plural: string): string =>
  all === 1 ? `the only ${plural.replace(/ies$/, 'y').replace(/s$/, '')}` : `${some} of ${all} ${plural}`;
