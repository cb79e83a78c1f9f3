// What the comparison with production finds for each kind of faulty backup job.
import { expect } from 'vitest';
import { above, type ExpectedFinding } from '../../../support/expected-finding.ts';

export const missingDirectory = (path: string): ExpectedFinding => ({
  code: 'production-directory-missing',
  params: { path },
});

export const outdatedFiles = (path: string): ExpectedFinding => ({
  code: 'files-older-than-production',
  params: { path, files: above(1) },
});

export const lostOwners = (path: string): ExpectedFinding => ({
  code: 'production-access-lost',
  params: { path, files: above(1) },
});

export const undeclaredVolume = (subject: string): ExpectedFinding => ({
  code: 'production-mount-not-defined',
  subject,
  params: { files: above(0), isBindMount: false },
});

export const MISSING_ROWS: ExpectedFinding = {
  code: expect.toBeOneOf(['fewer-rows-than-production', 'production-table-missing']),
  subject: 'db',
};
