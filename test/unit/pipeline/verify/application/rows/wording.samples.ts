import type { found } from '../../../../../../src/pipeline/verify/application/rows/wording.ts';
import type { Samples } from '../../../../../support/findings.ts';

const column = 'attachment.uuid';

export const samples: Samples<typeof found> = {
  'newest-referenced-files-missing': [
    { column, missingFiles: 30, referencedFiles: 120, filesUntil: '2026-11-20', rowsUntil: '2026-12-20' },
    { column, missingFiles: 30, referencedFiles: 120, filesUntil: '2026-11-20' },
    { column, missingFiles: 120, referencedFiles: 120 },
  ],
  'referenced-files-missing': [
    { column, missingFiles: 14, referencedFiles: 120, earlier: { missingFiles: 2, referencedFiles: 118 } },
    { column, missingFiles: 1, referencedFiles: 120 },
  ],
  'referenced-directory-empty': [
    { subject: 'data', column, directory: 'data/attachments', isBelow: false },
    { subject: 'data', column, directory: 'data/gitea', isBelow: true },
  ],
  'no-sql-database': [],
  'no-text-values': [],
  'no-referenced-file-due': [],
  'no-file-references': [{ minimumFiles: 5, searchedColumns: 42 }],
};
